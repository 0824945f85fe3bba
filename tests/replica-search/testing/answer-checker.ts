import { isDeepStrictEqual } from 'node:util'
import type { Excerpt } from './agent.ts'
import { check, reached } from './facts.ts'
import { centsOf, openingCents, type Payment } from './ledger.ts'

/**
 * A replica that has just diverged may answer until its next comparison, and a fault can delay that for any time. But
 * each answer shows that a majority was in touch, so the bound is on the number of seconds that have a wrong answer.
 */
const maxSecondsWithWrongAnswers = 4

/** A payment without its amount, which a diverged replica may get wrong for a while. */
type Booking = Omit<Payment, 'cents'>

/**
 * Checks each answer against the promises of docs/run/replicas.md and operate.md. It runs on the
 * client's host, so a violation ends the run at once. A property of the history would be retried for two minutes.
 */
export class AnswerChecker {
  /** By generation: what the replicas have acknowledged, by position. */
  readonly #ledgers: Booking[][] = []
  readonly #refusedIds = new Set<number>()
  /** While one replica has a diverging release: the seconds in which an answer was wrong. */
  #wrongSeconds: Set<number> | undefined

  /** Wrong answers are tolerated, up to the bound, for calls that overlap with `deploy`. */
  async duringCanary(deploy: () => Promise<void>): Promise<void> {
    this.#wrongSeconds = new Set()
    await deploy()
    this.#wrongSeconds = undefined
  }

  /** A restored cluster must have all that was acknowledged before its backup began. */
  restored(generation: number, { payments }: Excerpt): void {
    this.#ledgers[generation] = payments.map(bookingOf)
  }

  refused(id: number): void {
    this.#refusedIds.add(id)
    this.#checkRefusals()
  }

  /** Makes a call to a host, and checks the answer. */
  async checked(host: number, call: () => Promise<Excerpt>): Promise<Excerpt> {
    const lengthsBefore = this.#ledgers.map(({ length }) => length)
    const wrongSecondsBefore = this.#wrongSeconds
    const answer = await call()
    const length = answer.position + answer.payments.length
    const acknowledged = lengthsBefore[answer.generation] ?? 0
    check(
      'no acknowledged payment is lost',
      length < acknowledged && `n${host} has ${length} payments instead of ${acknowledged} or more`,
    )
    this.#checkBookings(host, answer)
    this.#checkRefusals()
    this.#checkAmounts(host, answer, wrongSecondsBefore ?? this.#wrongSeconds)
    return answer
  }

  #checkBookings(host: number, { generation, position: first, payments }: Excerpt): void {
    this.#ledgers[generation] ??= []
    const ledger = this.#ledgers[generation]
    const bookings = payments.map(bookingOf)
    for (const [offset, booking] of bookings.entries()) ledger[first + offset] ??= booking
    const at = bookings.findIndex((one, offset) => !isDeepStrictEqual(one, ledger[first + offset]))
    check(
      'the replicas keep one ledger',
      at >= 0 &&
        `at position ${first + at}, n${host} has ${JSON.stringify(bookings[at])}, and an earlier answer had ${JSON.stringify(ledger[first + at])}`,
    )
    // This skips the positions that no answer has shown yet.
    const known = Object.values(ledger)
    const repeated = known.find(({ id }, i) => known.findIndex((one) => one.id === id) < i)
    check('a payment is booked at most once', repeated && `payment ${repeated.id} is booked twice`)
    const early = known.find(({ timeMs }, i) => timeMs < (known[i - 1]?.timeMs ?? 0))
    check('the time never goes back', early && `payment ${early.id} is older than one before it`)
  }

  #checkRefusals(): void {
    const booked = this.#ledgers.flat().find(({ id }) => this.#refusedIds.has(id))
    check('a refused payment is not booked', booked && `payment ${booked.id} is booked`)
  }

  #checkAmounts(host: number, answer: Excerpt, wrongSeconds: Set<number> | undefined): void {
    const error = errorIn(answer)
    const violation = error && `n${host} has ${error}`
    if (!wrongSeconds) return check('acknowledged history is not rewritten', violation)
    if (error) {
      wrongSeconds.add(Math.floor(performance.now() / 1_000))
      reached('a replica answers between its divergence and its next comparison')
    }
    check(
      'a replica that has diverged does not go on answering',
      wrongSeconds.size > maxSecondsWithWrongAnswers &&
        `${violation}. Answers were wrong in the seconds ${[...wrongSeconds].join(', ')}`,
    )
  }
}

function bookingOf({ cents: _, ...booking }: Payment): Booking {
  return booking
}

/** What an answer has that no release without a flaw computes; undefined if it is right. */
function errorIn(answer: Excerpt): string | undefined {
  if ((answer.openingCents ?? openingCents) !== openingCents)
    return `an opening balance of ${answer.openingCents} cents instead of ${openingCents}`
  const wrong = answer.payments.find(({ id, cents }) => cents !== centsOf(id))
  return wrong && `${wrong.cents} cents for payment ${wrong.id} instead of ${centsOf(wrong.id)}`
}
