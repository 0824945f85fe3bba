/** 256 kB, small enough to stay in the CPU cache. */
const slots = 1 << 16
/** Odd, and near `slots` divided by the golden ratio: the rows of different states begin far apart. */
const rowDistance = 40_503

/**
 * A cache of deliveries that change nothing. If ignored messages stay in flight, most deliveries are of this
 * kind, and the cache makes each cost one read. It may evict a delivery, but has no false positives: a slot
 * holds the recipient's state, and given that state, only one envelope below `slots` maps to it.
 */
export class IgnoredDeliveries {
  /** The state plus one; 0 is free. */
  readonly #locals = new Int32Array(slots)

  /**
   * Returns 0 if the delivery is known to change nothing, and 1 otherwise. Branch-free.
   * @param local the recipient's local state
   */
  lacks(local: number, envelope: number): number {
    const known = this.#locals[slotOf(local, envelope)] as number
    const difference = (known ^ (local + 1)) | (envelope & -slots)
    return (difference | (0 - difference)) >>> 31
  }

  add(local: number, envelope: number): void {
    if (envelope < slots) this.#locals[slotOf(local, envelope)] = local + 1
  }
}

function slotOf(local: number, envelope: number): number {
  return (Math.imul(local, rowDistance) + envelope) & (slots - 1)
}
