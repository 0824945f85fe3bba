/** Thrown if a reduction would skip states that matter in this world. Check it without the reduction. */
export class UnsoundReduction extends RangeError {
  override readonly name = 'UnsoundReduction'
}
