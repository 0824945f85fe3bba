/** In this world the reduction would leave out states that matter. Explore it without the reduction. */
export class UnsoundReduction extends RangeError {
  override readonly name = 'UnsoundReduction'
}
