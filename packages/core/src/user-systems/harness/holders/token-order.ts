import {
  acquisitionWords,
  type HolderViolation,
  type ReportedHolder,
  timeOf,
} from './holder-records.ts'

export const uniqueTokens = 'no fencing token is given twice'
export const risingTokens = 'fencing tokens rise'

/** Checks the fencing tokens of one lock or election, in the order in which the hosts report them. */
export class TokenOrder {
  readonly #holderByToken = new Map<bigint, ReportedHolder>()
  #highest: bigint | undefined

  /** A token that falls is a violation only if the grant cannot have been reported late. */
  acquired(holder: ReportedHolder): HolderViolation | undefined {
    const { host, token } = holder
    if (token === undefined) return undefined
    const earlier = this.#holderByToken.get(token)
    this.#holderByToken.set(token, holder)
    // A host may learn twice of the same grant, for example after a restart.
    const same = earlier?.host === host ? undefined : earlier
    if (this.#highest === undefined || token > this.#highest) this.#highest = token
    const other = same ?? (this.#holderByToken.get(this.#highest) as ReportedHolder)
    if (other === holder) return undefined
    const own = `${acquisitionWords(holder)} at ${timeOf(holder.acquired)}`
    const then = timeOf(other.acquired)
    const why = same
      ? `${own}, but ${other.host} had got the same token at ${then}`
      : `${own}, but ${other.host} had got the higher token ${other.token} at ${then}. No fault had delayed either grant`
    const property = same ? uniqueTokens : risingTokens
    return { property, host, why, holders: [other, holder], actions: [] }
  }
}
