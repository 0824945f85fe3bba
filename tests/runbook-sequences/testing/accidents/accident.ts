import { type Deployment, type Member, oldFlagsOf } from '../deployment.ts'
import type { Operator } from '../operator.ts'
import type { AccidentStep } from '../steps.ts'

/** How long a process gets to serve wrongly once it has started. That is enough for two elections. */
const exposureMs = 2_000

export const haveExited = (members: readonly Member[]) =>
  members.every(({ process }) => process.ownExit !== undefined)

/** What both accidents have in common: some members lag, some are down, and clients try every process. */
export class Accident {
  readonly cluster: Deployment
  readonly operator: Operator
  readonly lagging: readonly Member[]
  readonly down: readonly Member[]
  readonly #flags: AccidentStep['flags']

  constructor(cluster: Deployment, operator: Operator, { lagging, down, flags }: AccidentStep) {
    this.cluster = cluster
    this.operator = operator
    this.lagging = cluster.at(lagging)
    this.down = cluster.at(down)
    this.#flags = flags
  }

  /** Stops the lagging members, and has the others acknowledge writes without them. */
  async leaveBehind(): Promise<void> {
    await this.operator.stop(this.lagging.filter(({ process }) => process.isRunning))
    await this.cluster.untilServing(this.cluster.except(...this.lagging))
  }

  /** Starts stopped members on their own directories. */
  async resume(members: readonly Member[]): Promise<void> {
    for (const member of members) {
      const flags = this.#flags === 'oldest' ? oldFlagsOf(member)[0] : member.flags
      this.cluster.startAgain(member, flags)
    }
    await this.cluster.untilStarted(members)
  }

  /** Records the accident, and gives the processes with the wrong directories time to serve. */
  async expose(description: string, wrong: readonly Member[]): Promise<void> {
    const { cluster } = this
    cluster.note(description)
    cluster.accidents.push(description)
    await cluster.watch(exposureMs, () => haveExited(wrong))
  }

  /** Says which of the members with their own directories are running. */
  describeOthers(others: readonly Member[]): string {
    const running = others.filter(({ process }) => process.isRunning)
    if (running.length === 0) return 'no other member runs'
    const isLagging = (member: Member) => this.lagging.includes(member)
    return running.every(isLagging) ? 'only lagging members run' : 'an up-to-date member runs'
  }
}
