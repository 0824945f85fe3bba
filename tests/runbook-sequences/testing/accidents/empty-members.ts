import { type Deployment, flagsOnCurrentHost, type Member } from '../deployment.ts'
import { type EmptyStep, majorityOf } from '../steps.ts'
import type { Flags } from '../subject.ts'
import { type Accident, haveExited } from './accident.ts'

/** How long an emptied member with `--join` gets to replace itself, before the operator does that. */
const joinMs = 1_000

/** Some members restart with empty directories. The operator then applies the runbook's remedy. */
export async function emptyMembers(accident: Accident, step: EmptyStep): Promise<void> {
  const { cluster, operator, lagging, down } = accident
  const victims = cluster.at(step.members)
  const survivors = cluster.except(...victims)
  const majority = majorityOf(cluster.members.length)
  // Unlike a member with data, an empty one can also start with the flags of a cluster of one.
  const flags = victims.map((victim) =>
    step.flags === 'oldest' ? (flagsOnCurrentHost(victim)[0] as Flags) : victim.flags,
  )
  const startEmptied = async () => {
    const emptied = victims.map((victim, index) =>
      startEmpty(cluster, victim, flags[index] as Flags),
    )
    // A member with `--join` is not ready until a majority has admitted it.
    await cluster.untilStarted(emptied.filter((member) => !member.flags.join))
    return emptied
  }

  if (survivors.length === 0) {
    const restore = await operator.backUp(victims[0] as Member)
    await cluster.withoutWrites(async () => {
      await operator.stop(victims)
      await accident.expose('exempt: all members emptied', await startEmptied())
      await restore()
    })
    return
  }

  const isBootstrapList = includeBootstrapList(flags)
  const isExempt = isBootstrapList && down.length === survivors.length
  const share = victims.length < cluster.members.length / 2 ? 'a minority' : 'half or more'
  const what = `${isExempt ? 'exempt: ' : ''}${isBootstrapList ? 'a bootstrap list' : share} emptied`
  const happen = async () => {
    const giveUp = await catchUpSurvivors(accident, survivors)
    await operator.stop([...victims, ...down])
    // Fewer members than a majority cannot have been the only ones with an acknowledged write.
    if (victims.length >= majority) giveUp()
    await accident.resume(lagging)
    const observe = async () => {
      const emptied = await startEmptied()
      await accident.expose(`${what}, ${accident.describeOthers(survivors)}`, emptied)
      await accident.resume(down)
      for (const member of emptied) if (!member.flags.join) await cluster.untilRefused(member)
      if (survivors.length >= majority) await cluster.untilServing(survivors)
      await cluster.watch(joinMs, () => haveExited(emptied))
    }
    await (isExempt ? observe() : cluster.withReads(observe))
  }
  await (isExempt ? cluster.withoutWrites(happen) : happen())
  if (survivors.length >= majority) await replaceEmptied(accident, cluster.except(...survivors))
  else await operator.recoverFrom(survivors)
}

/** Whether one of these members would bootstrap a cluster whose listed members are all among them. */
function includeBootstrapList(members: readonly Flags[]): boolean {
  const addresses = members.map(({ host }) => host.address)
  return members.some(
    ({ list, join }) => !join && list?.every((address) => addresses.includes(address)),
  )
}

/**
 * Leaves the lagging members behind, and lets every survivor catch up as far as it may.
 * @returns the function that gives up the later writes, which may have reached no survivor
 */
async function catchUpSurvivors(
  accident: Accident,
  survivors: readonly Member[],
): Promise<() => void> {
  const { cluster, lagging } = accident
  const catchUp = async (members: readonly Member[]) => {
    const giveUp = cluster.writes.mark()
    await cluster.untilServing(members)
    return giveUp
  }
  const giveUp = await catchUp(lagging)
  await accident.leaveBehind()
  const upToDate = survivors.filter((survivor) => !lagging.includes(survivor))
  return upToDate.length > 0 ? await catchUp(upToDate) : giveUp
}

function startEmpty(cluster: Deployment, old: Member, flags: Flags): Member {
  const directory = cluster.newPath()
  cluster.subject.copyKey?.(old.directory, directory)
  const member = cluster.startNew(flags, directory)
  member.process.mayExit = true
  cluster.substitute(old, member)
  return member
}

/** Replaces the emptied members, except those that have joined by themselves. */
async function replaceEmptied(
  { cluster, operator }: Accident,
  emptied: readonly Member[],
): Promise<void> {
  const joined = emptied.filter(({ process }) => process.isRunning)
  const lost = emptied.filter((member) => !joined.includes(member))
  await operator.stop(lost)
  for (const member of joined) {
    member.process.mayExit = false
    await cluster.untilVoter(member)
  }
  await operator.replaceLost(lost)
}
