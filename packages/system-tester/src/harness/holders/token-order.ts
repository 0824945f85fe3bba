import {
  acquisitionWords,
  type HolderViolation,
  type ReportedHolder,
  timeOf,
} from './holder-records.ts'

export const uniqueTokens = 'no fencing token is given twice'
export const risingTokens = 'fencing tokens rise'

type TokenHolder = ReportedHolder & { readonly token: bigint }

/** Checks the fencing tokens of one lock or election. */
export class TokenOrder {
  /** The tokens that were compared with those of another host, to see whether they repeat. */
  checkedTokens = 0
  readonly #holderByToken = new Map<bigint, ReportedHolder>()
  readonly #hosts = new Set<string>()
  /** The holders whose token was higher than all before it, in the order of their reports. */
  readonly #highest: TokenHolder[] = []
  /** The holders whose token was compared with an earlier one, to see whether it rises. */
  readonly #compared = new Set<ReportedHolder>()
  /** The holders whose host had reported the same token before. */
  readonly #repeated = new Set<ReportedHolder>()

  get comparedPairs(): number {
    return this.#compared.size
  }

  /** @returns a violation if another host has had the same token */
  acquired(holder: ReportedHolder): HolderViolation | undefined {
    if (!hasToken(holder)) return undefined
    const { host, token } = holder
    const earlier = this.#holderByToken.get(token)
    this.#holderByToken.set(token, holder)
    if (this.#hosts.add(host).size > 1) this.checkedTokens += 1
    const highest = this.#highest.at(-1)
    if (!highest || token > highest.token) this.#highest.push(holder)
    if (!earlier) return undefined
    if (earlier.host === host) return void this.#repeated.add(holder)
    const why = `${grantWords(holder)}, but ${earlier.host} had got the same token at ${timeOf(earlier.acquired)}`
    return { property: uniqueTokens, host, why, holders: [earlier, holder], actions: [] }
  }

  /** Whether the holder may only have learnt again of an earlier grant, as it can after a restart. */
  isRepeated(holder: ReportedHolder): boolean {
    return this.#repeated.has(holder)
  }

  /**
   * Compares a holder's token with the highest one that was reported before a position.
   * @param position the holder's grant is certain to be later than all grants that were reported before it
   * @param proof a sentence that says why it is certain
   */
  compare(holder: ReportedHolder, position: number, proof: string): HolderViolation | undefined {
    const other = this.#highest.findLast(({ acquired }) => acquired.position < position)
    if (!other || !hasToken(holder) || other.token === holder.token) return undefined
    this.#compared.add(holder)
    if (other.token < holder.token) return undefined
    const why = `${grantWords(holder)}, but ${other.host} had got the higher token ${other.token} at ${timeOf(other.acquired)}. ${proof}`
    return { property: risingTokens, host: holder.host, why, holders: [other, holder], actions: [] }
  }
}

function hasToken(holder: ReportedHolder): holder is TokenHolder {
  return holder.token !== undefined
}

function grantWords(holder: ReportedHolder): string {
  return `${acquisitionWords(holder)} at ${timeOf(holder.acquired)}`
}
