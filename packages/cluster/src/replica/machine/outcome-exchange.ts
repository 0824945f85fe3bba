import { bool, decode, encode, type Infer, natural, option, struct } from '@quorate/protocol-api'
import { peersOf } from '../status.ts'
import type { DivergenceDetector } from './divergence-detector.ts'
import type { MachineParts } from './machine-parts.ts'

const method = 'machine.hashes'
const timeoutMs = 10_000
/** The fields `wantsState`, `isBehind` and `state` only keep the encoding of release 0.8. */
const Question = struct({ from: natural, to: natural, wantsState: bool })
const Answer = struct({
  isBehind: bool,
  /** The peer has run changed code too, so its outcomes need not be those of the logged code. */
  abstains: bool,
  state: option(natural),
  outcomes: option(natural),
})
type Answer = Infer<typeof Answer>

/** The commands after `from` and up to `to`. */
export interface Span {
  readonly from: number
  readonly to: number
}

/** How the peers' outcomes compare with this replica's. */
export interface OutcomeComparison {
  readonly isSame: boolean
  /** Whether a peer that has run the logged code says so. Otherwise, `isSame` is about all peers that have answered. */
  readonly isCertain: boolean
}

/** Compares the outcomes of commands with the peers' outcomes, which costs no hash of the state. */
export class OutcomeExchange {
  readonly #parts: MachineParts

  constructor(parts: MachineParts, detector: DivergenceDetector) {
    this.#parts = parts
    const { machine, node, briefWaitFor } = parts
    node.transport.calls.serve(method, async (body) => {
      const { from, to } = decode(Question, body)
      await briefWaitFor(to)
      const { lastRunAt } = machine.changes
      return encode(Answer, {
        isBehind: false,
        abstains: lastRunAt > Math.min(from, detector.vouchedAt) || detector.contradictedAt > 0,
        state: undefined,
        outcomes: machine.history.hashOf(from, to),
      })
    })
  }

  /** Whether any peer has other outcomes for these commands. */
  async differ(span: Span): Promise<boolean> {
    const answers = await Promise.all(this.#ask(span))
    return answers.some((answer) => answer?.isSame === false)
  }

  /** Ends with the first answer that is certain. @returns undefined if no peer has run these commands yet */
  compare(span: Span): Promise<OutcomeComparison | undefined> {
    const answers = this.#ask(span)
    return new Promise((resolve) => {
      for (const answer of answers) void answer.then((one) => one?.isCertain && resolve(one))
      void Promise.all(answers).then((all) => {
        const given = all.filter((one) => one !== undefined)
        const isSame = given.every((one) => one.isSame)
        resolve(given.length > 0 ? { isSame, isCertain: false } : undefined)
      })
    })
  }

  #ask({ from, to }: Span): Promise<OutcomeComparison | undefined>[] {
    const { machine, node } = this.#parts
    const own = machine.history.hashOf(from, to)
    const body = encode(Question, { from, to, wantsState: false })
    const comparisonOf = ({ outcomes, abstains }: Answer) =>
      own === undefined || outcomes === undefined
        ? undefined
        : { isSame: outcomes === own, isCertain: !abstains }
    return peersOf(node).map((peer) =>
      node.transport.calls
        .call(peer.node, method, body, timeoutMs)
        .then((answer) => comparisonOf(decode(Answer, answer)))
        .catch(() => undefined),
    )
  }
}
