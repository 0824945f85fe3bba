import { secondsText } from '@quorate/primitives/quantity'
import {
  type AnyNode,
  type Checker,
  type CheckerContext,
  type Micros,
  type Moment,
  microsPerMillisecond,
  type NodeId,
  type Violation,
} from '@quorate/protocol-api'

/**
 * The number of maximum election timeouts that may pass without a candidate. One is the timeout itself, and
 * the rest allows for messages in flight.
 */
const timeoutsUntilCandidate = 2
/**
 * The number of maximum election timeouts that may pass without a leader. A split vote costs about one, and
 * this many in a row do not happen by chance.
 */
const timeoutsUntilLeader = 20

type Role = 'leads' | 'stands' | 'follows'

/** Something that a group of nodes may lack for a limited time, and the periods that exceeded the limit. */
class Absence {
  readonly what: string
  readonly allowedMicros: Micros
  readonly long: { readonly from: Micros; readonly to: Micros; readonly event: number }[] = []
  private since: Micros | undefined = 0

  constructor(what: string, allowedMicros: Micros) {
    this.what = what
    this.allowedMicros = allowedMicros
  }

  note(missing: boolean, { timeMicros: to, event }: Moment): void {
    const { since: from } = this
    if (missing) {
      this.since ??= to
      return
    }
    this.since = undefined
    if (from !== undefined && to - from > this.allowedMicros) this.long.push({ from, to, event })
  }
}

/**
 * Bounded liveness of leader election. Once the faults are over, a node that hears from no leader starts an
 * election within its timeout, and a leader emerges after a few attempts. The timeouts determine how soon: an
 * election that comes much later is a bug, even if it does come.
 */
export class TimelyElection<N extends AnyNode> implements Checker<N> {
  readonly property = 'timely election'
  readonly kind = 'liveness'
  violation: Violation | undefined
  private readonly context: Pick<CheckerContext, 'settledMicros'>
  private readonly roleOf: (node: N) => Role
  private readonly roles: (Role | undefined)[] = []
  private readonly maxWaitMicros: Micros
  private readonly candidate: Absence
  private readonly leader: Absence

  /**
   * @param timeoutMs how long a leader may be silent
   * @param spreadMs the random part of the election timeout
   */
  constructor(
    context: Pick<CheckerContext, 'settledMicros' | 'boundMicros'>,
    timeoutMs: number,
    spreadMs: number,
    roleOf: (node: N) => Role,
  ) {
    this.context = context
    this.roleOf = roleOf
    this.maxWaitMicros = (timeoutMs + spreadMs) * microsPerMillisecond
    // If messages are slow compared with the timeout, elections may fail forever.
    const isTimely = (context.boundMicros ?? 0) <= 2 * timeoutMs * microsPerMillisecond
    const waits = isTimely ? timeoutsUntilLeader : Number.POSITIVE_INFINITY
    this.candidate = new Absence('started an election', timeoutsUntilCandidate * this.maxWaitMicros)
    this.leader = new Absence('led', waits * this.maxWaitMicros)
  }

  stepped(id: NodeId, node: N, moment: Moment): void {
    const role = this.roleOf(node)
    if (this.roles[id] === role) return
    this.roles[id] = role
    this.look(moment)
  }

  crashed(id: NodeId, moment: Moment): void {
    this.roles[id] = undefined
    this.look(moment)
  }

  private look(moment: Moment): void {
    const { roles } = this
    this.leader.note(!roles.includes('leads'), moment)
    this.candidate.note(!roles.includes('leads') && !roles.includes('stands'), moment)
  }

  finished(_nodes: ReadonlyMap<NodeId, N>, moment: Moment): void {
    for (const absence of [this.candidate, this.leader]) {
      absence.note(false, moment)
      this.check(absence)
    }
  }

  private check({ long, what, allowedMicros }: Absence): void {
    const settled = this.context.settledMicros ?? 0
    for (const { from, to, event } of long) {
      const micros = to - Math.max(from, settled)
      if (micros <= allowedMicros) continue
      const allowed = `a node waits for a leader for ${secondsText(this.maxWaitMicros, { decimals: 1 })} at most`
      this.violation ??= {
        property: this.property,
        message: `nobody ${what} for ${secondsText(micros, { decimals: 1 })} once the faults were over, though ${allowed}`,
        nodes: [],
        events: [event],
      }
    }
  }
}
