/** 256 kB, which stay in the processor's cache. */
const slots = 1 << 16
/** Odd, and near `slots` divided by the golden ratio: the rows of different states begin far apart. */
const rowDistance = 40_503

/**
 * A cache of the deliveries that change nothing. Where ignored messages stay in flight, most deliveries
 * are such, and here each costs one read. It may forget a delivery, but it never reports a wrong one: a
 * slot holds the addressee's state, and with that state only one envelope below `slots` leads to it.
 */
export class IgnoredDeliveries {
  /** The state plus one; 0 is free. */
  readonly #locals = new Int32Array(slots)

  /**
   * 0 if the delivery is known to change nothing, else 1. It is computed without a branch.
   * @param local the state of the node that the envelope is addressed to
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
