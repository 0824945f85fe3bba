import { setTimeout as sleep } from 'node:timers/promises'
import type { Random } from 'quorate'
import { type Deployment, type Member, oldFlagsOf, Violation } from './deployment.ts'
import {
  canChangeMembers,
  type Order,
  type Pace,
  type Place,
  type RunbookStep,
  type Setup,
  type Style,
} from './steps.ts'
import type { Calls, Flags, Host } from './subject.ts'

type StepOf<Kind extends RunbookStep['kind']> = Extract<RunbookStep, { kind: Kind }>

/** How long the operator watches for something that need not happen. */
const watchMs = 3_000

function flagsOf(style: Style, host: Host, list: readonly string[]): Flags {
  return {
    host,
    list: style === 'listen and join' ? undefined : list,
    join: style === 'list' ? undefined : list,
  }
}

/** Carries out the steps as docs/run/operate.md describes them. */
export class Operator {
  readonly #cluster: Deployment
  readonly #setup: Setup
  readonly #random: Random

  constructor(cluster: Deployment, setup: Setup, random: Random) {
    this.#cluster = cluster
    this.#setup = setup
    this.#random = random
  }

  async bootstrap(): Promise<void> {
    const hosts = await this.#newHosts(this.#setup.size)
    this.#startCluster(
      hosts,
      hosts.map(() => this.#cluster.newPath()),
      'list',
    )
    await this.#cluster.untilHealthy()
  }

  perform(step: RunbookStep): Promise<void> {
    switch (step.kind) {
      case 'grow':
        return this.#grow(step)
      case 'shrink':
        return this.#shrink(step)
      case 'replace':
        return this.#replace(step)
      case 'move one':
        return this.#moveOne(step)
      case 'move all':
        return this.#moveAll(step)
      case 'roll out':
        return this.#rollOut(this.#cluster.members, step)
      case 'restart with old flags':
        return this.#restart(this.#cluster.members, step.pace, (member) =>
          this.#random.pick(oldFlagsOf(member)),
        )
      case 'restore':
        return this.#restore(step)
      case 'recover':
        return this.#recover(step)
      case 'copy':
        return this.#copy(step)
    }
  }

  async #grow({ at, style }: StepOf<'grow'>): Promise<void> {
    const { addresses, members, build } = this.#cluster
    const host = await this.#hostAt(at)
    if (members.length === 1 && !build.growsWithLoneFlags)
      await this.#restart(members, 'at once', ({ flags }) =>
        flagsOf('list and join', flags.host, [...addresses, host.address]),
      )
    // `--join` needs the address of only one running member.
    const flags =
      style === 'list and join'
        ? flagsOf(style, host, [...addresses, host.address])
        : { host, join: [this.#random.pick(addresses)] }
    this.#cluster.members.push(this.#cluster.startNew(flags))
  }

  async #shrink({ member }: StepOf<'shrink'>): Promise<void> {
    await this.#remove(await this.#retire(member))
  }

  async #replace({ member, at }: StepOf<'replace'>): Promise<void> {
    const cluster = this.#cluster
    const host = at === 'same' ? this.#member(member).flags.host : await this.#hostAt(at)
    const old = await this.#retire(member)
    const through = [this.#random.pick(cluster.addresses)]
    const isStore = this.#setup.subject === 'store'
    if (at === 'same') {
      const list = isStore ? old.flags.list : cluster.addresses.toSpliced(member, 0, host.address)
      cluster.members.splice(member, 0, cluster.startNew({ host, list, join: through }))
    } else if (isStore) {
      const replaces = (await this.#nodeNumbers()).get(old.id)
      cluster.members.push(cluster.startNew({ host, join: through, replaces }))
    } else {
      await this.#remove(old)
      cluster.members.push(
        cluster.startNew(flagsOf('list and join', host, [...cluster.addresses, host.address])),
      )
    }
  }

  async #moveOne({ member, at, by, style }: StepOf<'move one'>): Promise<void> {
    const cluster = this.#cluster
    const moved = this.#member(member)
    const host = await this.#hostAt(at)
    await this.stop([moved])
    cluster.keepCopy(moved)
    await cluster.untilServing(this.#cluster.except(moved))
    if (by !== 'flags') await this.#update(moved, host)
    cluster.startAgain(moved, flagsOf(style, host, cluster.addresses.with(member, host.address)))
    if (by !== 'flags') await cluster.untilServing()
    if (by !== 'update')
      await this.#rollOut(this.#cluster.except(moved), { style, order: 'same', pace: 'in turn' })
  }

  async #moveAll({ to, style, order }: StepOf<'move all'>): Promise<void> {
    const { members } = this.#cluster
    const hosts =
      to === 'rotated'
        ? members.map((_, index) => this.#member((index + 1) % members.length).flags.host)
        : await this.#newHosts(members.length)
    const addresses = hosts.map(({ address }) => address)
    const nextList = this.#lists(addresses, order)
    await this.#restart(members, 'at once', (member) =>
      flagsOf(style, hosts[members.indexOf(member)] as Host, nextList()),
    )
  }

  #rollOut(
    members: readonly Member[],
    { style, order, pace }: Omit<StepOf<'roll out'>, 'kind'>,
  ): Promise<void> {
    const nextList = this.#lists(this.#cluster.addresses, order)
    return this.#restart(members, pace, ({ flags }) => flagsOf(style, flags.host, nextList()))
  }

  async #restore({ member, style }: StepOf<'restore'>): Promise<void> {
    const restore = await this.backUp(this.#member(member), style)
    await this.#cluster.untilServing()
    await restore()
  }

  /** Takes a backup from a member. @returns the function that stops all members, and restores that backup */
  async backUp(from: Member, style: Style = 'list'): Promise<() => Promise<void>> {
    const cluster = this.#cluster
    const file = cluster.newPath('backup')
    const member = cluster.members.indexOf(from)
    const { process } = from
    const rollBack = await cluster.writes.backUp(() =>
      cluster.until(`${process.name} is backed up`, () => process.calls.backup(file)),
    )
    return async () => {
      await this.stop(cluster.members)
      rollBack()
      cluster.note('restore the backup')
      const write = (directories: readonly string[]) => cluster.subject.restore(file, directories)
      if (this.#setup.subject === 'store') await this.#rebuildAll(write, style)
      else await this.#rebuildFromOne(write, { member, others: 'listen and join', pace: 'at once' })
    }
  }

  /** Replaces members that are down, each at its address, while the others serve. */
  async replaceLost(lost: readonly Member[]): Promise<void> {
    const cluster = this.#cluster
    const helper = this.#random.pick(cluster.except(...lost))
    if (!canChangeMembers(this.#setup)) {
      await cluster.withoutWrites(async () => (await this.backUp(helper))())
      return
    }
    for (const old of lost) {
      const { host } = old.flags
      const list = this.#setup.subject === 'store' ? old.flags.list : cluster.addresses
      const member = cluster.startNew({ host, list, join: [helper.flags.host.address] })
      cluster.substitute(old, member)
      await cluster.untilVoter(member)
    }
  }

  /** Stops all members, and recovers the cluster from the directories of `sources`. */
  async recoverFrom(sources: readonly Member[]): Promise<void> {
    await this.stop(this.#cluster.members)
    await this.#rebuildFrom(sources, {
      member: this.#random.below(this.#cluster.members.length),
      others: this.#random.pick(['old flags and join', 'listen and join'] as const),
      pace: 'at once',
    })
  }

  /** Restarts the members that still run the build from before an upgrade. */
  finishUpgrade(): Promise<void> {
    const { members, build } = this.#cluster
    const outdated = members.filter(({ process }) => process.build !== build)
    return this.#restart(outdated, 'in turn', ({ flags }) => flags)
  }

  async #recover(step: StepOf<'recover'>): Promise<void> {
    const cluster = this.#cluster
    const first = this.#member(step.member)
    const minority = Math.floor(cluster.members.length / 2)
    const survivors = [first, ...this.#random.shuffle(this.#cluster.except(first))].slice(
      0,
      1 + this.#random.below(minority),
    )
    // A recovery may lose what no survivor has. So the clients stop, and a survivor catches up with their last writes.
    await cluster.withoutWrites(async () => {
      await cluster.untilServing([first])
      await Promise.all(
        this.#cluster.except(...survivors).map((lost) => cluster.stop(lost, 'SIGKILL')),
      )
      await Promise.all(survivors.map((survivor) => cluster.stop(survivor, 'SIGTERM')))
    })
    await this.#rebuildFrom(survivors, step)
  }

  async #rebuildFrom(
    survivors: readonly Member[],
    step: Omit<StepOf<'recover'>, 'kind'>,
  ): Promise<void> {
    const cluster = this.#cluster
    cluster.note(`recover from ${survivors.map(({ process }) => process.name).join(' and ')}`)
    const from = survivors.map(({ directory }) => directory)
    const write = (directories: readonly string[]) => cluster.subject.recover(from, directories)
    if (canChangeMembers(this.#setup)) await this.#rebuildFromOne(write, step)
    else await this.#rebuildAll(write, 'list')
  }

  /** Writes a directory for every member, and starts a new cluster on the same hosts. */
  async #rebuildAll(
    write: (directories: readonly string[]) => Promise<void>,
    style: Style,
  ): Promise<void> {
    const hosts = this.#cluster.members.map(({ flags }) => flags.host)
    const directories = hosts.map(() => this.#cluster.newPath())
    await write(directories)
    this.#startCluster(hosts, directories, style)
  }

  /** Writes the directory of a cluster of one, and lets the others join with empty directories. */
  async #rebuildFromOne(
    write: (directories: readonly string[]) => Promise<void>,
    { member, others, pace }: Omit<StepOf<'recover'>, 'kind'>,
  ): Promise<void> {
    const cluster = this.#cluster
    const { members: old, addresses } = cluster
    const { host } = this.#member(member).flags
    const directory = cluster.newPath()
    await write([directory])
    const finalFlags = flagsOf('list and join', host, addresses)
    const { growsWithLoneFlags } = cluster.build
    const firstFlags = growsWithLoneFlags ? { host, list: [host.address] } : finalFlags
    const first = cluster.startNew(firstFlags, directory)
    cluster.members = [first]
    await cluster.untilHealthy()
    for (const { flags } of old.toSpliced(member, 1)) {
      // A replica joins through its `members`, so an old list serves only if it has the first member.
      const canKeepList = this.#setup.subject === 'store' || flags.list?.includes(host.address)
      const list = others === 'old flags and join' && canKeepList ? flags.list : undefined
      cluster.members.push(cluster.startNew({ host: flags.host, list, join: addresses }))
      if (pace === 'in turn') await cluster.untilHealthy()
    }
    cluster.members = cluster.members.slice(1).toSpliced(member, 0, first)
    await cluster.untilHealthy()
    if (growsWithLoneFlags) await this.#restart([first], 'in turn', () => finalFlags)
  }

  /** A member hangs, and a copy of its directory starts on another host. The copy must exit once the member resumes. */
  async #copy({ member, style }: StepOf<'copy'>): Promise<void> {
    const cluster = this.#cluster
    const original = this.#member(member)
    const host = await cluster.newHost()
    cluster.note(`SIGSTOP to ${original.process.name}`)
    original.process.pause()
    await cluster.untilServing(this.#cluster.except(original))
    const directory = cluster.copyDirectory(original.directory)
    const flags = flagsOf(style, host, cluster.addresses.with(member, host.address))
    const copy = cluster.startNew(flags, directory)
    copy.process.mayExit = true
    await cluster.untilStarted([copy])
    if (await succeedsSoon(() => cluster.serve(copy))) throw new Violation('the copy serves')
    cluster.note(`SIGCONT to ${original.process.name}`)
    original.process.resume()
    await cluster.untilServing()
    await cluster.untilRefused(copy)
  }

  #startCluster(hosts: readonly Host[], directories: readonly string[], style: Style): void {
    const cluster = this.#cluster
    const list = hosts.map(({ address }) => address)
    cluster.subject.installKeys?.(directories)
    cluster.members = hosts.map((host, id) =>
      cluster.startNew(flagsOf(style, host, list), directories[id]),
    )
  }

  async #restart(
    members: readonly Member[],
    pace: Pace,
    flagsFor: (member: Member) => Flags,
  ): Promise<void> {
    const shuffled = this.#random.shuffle([...members])
    for (const group of pace === 'at once' ? [shuffled] : shuffled.map((member) => [member])) {
      await this.stop(group)
      for (const member of group) this.#cluster.keepCopy(member)
      for (const member of group) this.#cluster.startAgain(member, flagsFor(member))
      await this.#cluster.untilServing(group)
    }
  }

  async stop(members: readonly Member[]): Promise<void> {
    const signal = this.#random.pick(['SIGTERM', 'SIGKILL'] as const)
    await Promise.all(members.map((member) => this.#cluster.stop(member, signal)))
  }

  /** Stops a member for good, and takes it off the operator's list. */
  async #retire(index: number): Promise<Member> {
    const member = this.#member(index)
    await this.stop([member])
    this.#cluster.members = this.#cluster.except(member)
    await this.#cluster.untilServing()
    return member
  }

  async #remove({ id = '', process }: Member): Promise<void> {
    this.#cluster.note(`remove the member of ${process.name}`)
    await this.#ask(`${id} is removed`, async (calls) => {
      // An earlier attempt may have succeeded without an answer.
      if ((await calls.members()).some((listed) => listed.id === id)) await calls.remove(id)
    })
  }

  async #update({ id = '', process }: Member, { address }: Host): Promise<void> {
    this.#cluster.note(`update the member of ${process.name} to ${address}`)
    await this.#ask(`${id} is updated`, async (calls) => {
      const isDone = (await calls.members()).some(
        (listed) => listed.id === id && listed.address === address,
      )
      if (!isDone) await calls.move(id, address)
    })
  }

  /** The number in each member's name, by member id. */
  async #nodeNumbers(): Promise<Map<string | undefined, number>> {
    const listed = await this.#ask('the members are listed', (calls) => calls.members())
    return new Map(listed.map(({ id, name }) => [id, Number(name.replace('node-', ''))]))
  }

  /** Repeats a request to one of the running members until it succeeds. */
  #ask<Result>(goal: string, request: (calls: Calls) => Promise<Result>): Promise<Result> {
    const { process } = this.#random.pick(
      this.#cluster.members.filter((member) => member.process.isRunning),
    )
    return this.#cluster.until(goal, () => request(process.calls))
  }

  /** @returns a function that gives the list for the next member */
  #lists(addresses: readonly string[], order: Order): () => readonly string[] {
    const shuffled = () => this.#random.shuffle([...addresses])
    if (order === 'shuffled for each') return shuffled
    const list = order === 'same' ? addresses : shuffled()
    return () => list
  }

  async #hostAt(place: Place): Promise<Host> {
    return (
      (place === 'vacated' && this.#cluster.vacatedHosts.at(-1)) || (await this.#cluster.newHost())
    )
  }

  #newHosts(count: number): Promise<Host[]> {
    return Promise.all(Array.from({ length: count }, () => this.#cluster.newHost()))
  }

  #member(index: number): Member {
    return this.#cluster.members[index] as Member
  }
}

async function succeedsSoon(attempt: () => Promise<unknown>): Promise<boolean> {
  for (const endMs = performance.now() + watchMs; performance.now() < endMs; await sleep(50)) {
    try {
      await attempt()
      return true
    } catch (error) {
      if (error instanceof Violation) throw error
    }
  }
  return false
}
