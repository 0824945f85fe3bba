import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { type Copy, type Deployment, expectPeers, type Member, Violation } from '../deployment.ts'
import { majorityOf, type OldCopyStep } from '../steps.ts'
import type { Flags } from '../subject.ts'
import type { Accident } from './accident.ts'

/** An old copy of a member's directory starts. The operator then applies the runbook's remedy. */
export async function startOldCopy(accident: Accident, step: OldCopyStep): Promise<void> {
  const { cluster, operator } = accident
  const member = cluster.members[step.member] as Member
  const unaware = cluster.at(step.unaware)
  const aware = cluster.except(...unaware)
  await operator.stop(unaware)
  if (step.copy === 'new' || member.copies.length === 0) {
    await operator.stop([member])
    cluster.keepCopy(member)
    cluster.startAgain(member)
  }
  const copy = member.copies.at(step.copy === 'oldest' ? 0 : -1) as Copy
  // These members now meet a start that is later than the copy, so each of them can date it.
  await cluster.untilConnected(aware)
  await accident.leaveBehind()
  if (1 + unaware.length >= majorityOf(cluster.members.length))
    await cluster.withoutWrites(() => startUndatableCopy(accident, member, copy))
  else if (cluster.vacatedHosts.includes(copy.flags.host)) await startOnOldHost(accident, copy)
  else await startAsMember(accident, member, copy, step)
}

/** The machine from which the member has moved boots again. The remedy is only to stop that process. */
async function startOnOldHost(accident: Accident, copy: Copy): Promise<void> {
  const { cluster, operator, lagging, down } = accident
  await operator.stop(down)
  await accident.resume(lagging)
  const old = await startCopy(cluster, copy, copy.flags)
  // No peer dials the old host, so the copy meets only the peers that have not moved.
  const findsPeer = cluster.members.some((peer) => copy.peers.get(peer) === peer.flags.host)
  await cluster.withReads(async () => {
    const others = accident.describeOthers(cluster.members)
    await accident.expose(`a directory left behind by a move, ${others}`, [old])
    await accident.resume(down)
    if (findsPeer) await cluster.untilRefused(old)
    await cluster.untilServing()
  })
  await operator.stop([old])
  await expectDataKept(cluster, old, copy.directory)
}

/** The copy takes the place of the member's directory, and every majority has a member that can date it. */
async function startAsMember(
  accident: Accident,
  member: Member,
  copy: Copy,
  { remedy, unaware }: OldCopyStep,
): Promise<void> {
  const { cluster, operator, lagging } = accident
  const others = cluster.except(member)
  const down = accident.down.filter((other) => other !== member)
  await operator.stop([member, ...down])
  await accident.resume(lagging)
  const old = await startCopy(cluster, copy, member.flags)
  await cluster.withReads(async () => {
    await accident.expose(`an old copy put back, ${accident.describeOthers(others)}`, [old])
    await accident.resume(down)
    await cluster.untilRefused(old)
  })
  await expectRefusal(cluster, old, copy.directory)
  if (remedy === 'put back' && (await putBack(cluster, member, unaware.length > 0))) return
  const hasMajority = others.length >= majorityOf(cluster.members.length)
  if (remedy === 'recover' || !hasMajority) await operator.recoverFrom([...others, old])
  else await operator.replaceLost([member])
}

/**
 * The copy and the lagging members form a majority that cannot date it, so their reads may lack writes. They then
 * refuse the true directory, and a recovery must bring all writes back.
 */
async function startUndatableCopy(accident: Accident, member: Member, copy: Copy): Promise<void> {
  const { cluster, operator, lagging } = accident
  await operator.stop(cluster.except(...lagging))
  await accident.resume(lagging)
  const old = await startCopy(cluster, copy, member.flags)
  cluster.accidents.push('exempt: an old copy that its majority cannot date')
  await cluster.until('the copy answers a read', () => old.process.calls.read())
  await operator.stop([old])
  const before = cluster.copyDirectory(member.directory)
  cluster.startAgain(member)
  member.process.mayExit = true
  await expectRefusal(cluster, member, before)
  await operator.recoverFrom(cluster.members).catch((error: Error) => {
    // If the logs have been compacted, a recovery may be unable to see that no client has written beside the copy.
    if (!error.message.includes('two histories')) throw error
    return operator.recoverFrom(cluster.except(...lagging))
  })
}

/** Runs a duplicate of the copy, so that the copy itself still shows what the directory held before. */
async function startCopy(cluster: Deployment, { directory }: Copy, flags: Flags): Promise<Member> {
  const old = cluster.startNew(flags, cluster.copyDirectory(directory))
  old.process.mayExit = true
  await cluster.untilStarted([old])
  return old
}

/**
 * Starts the member on its current directory again.
 * @param mayBeRefused whether a peer may have accepted the copy
 * @returns whether all peers have accepted the member
 */
async function putBack(
  cluster: Deployment,
  member: Member,
  mayBeRefused: boolean,
): Promise<boolean> {
  const before = cluster.copyDirectory(member.directory)
  cluster.startAgain(member)
  const { process } = member
  process.mayExit = mayBeRefused
  const isAccepted = await cluster.until(`all peers accept ${process.name}`, async () => {
    if (mayBeRefused && process.ownExit !== undefined) return false
    await expectPeers(member, cluster.members.length - 1)
    return true
  })
  if (isAccepted) process.mayExit = false
  else await expectRefusal(cluster, member, before)
  return isAccepted
}

/** The member must exit, mark its directory, and keep the data that the directory `before` has. */
async function expectRefusal(cluster: Deployment, member: Member, before: string): Promise<void> {
  await cluster.untilRefused(member)
  if (!existsSync(join(member.directory, 'refused')))
    throw new Violation(`${member.process.name} exited without creating the file 'refused'`)
  cluster.startAgain(member)
  member.process.mayExit = true
  await cluster.untilRefused(member)
  await expectDataKept(cluster, member, before)
}

async function expectDataKept(
  cluster: Deployment,
  { process, directory }: Member,
  before: string,
): Promise<void> {
  const revisionOf = (path: string) => cluster.subject.lastRevision(path, cluster.newPath())
  const [had, has] = await Promise.all([revisionOf(before), revisionOf(directory)])
  if (has < had)
    throw new Violation(`${process.name} discarded the revisions from ${has + 1} to ${had}`)
}
