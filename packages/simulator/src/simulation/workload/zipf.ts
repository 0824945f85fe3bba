import { pow } from '@quorate/primitives/exact-math'
import type { Random } from '@quorate/primitives/random'

/** The Zipf distribution over 0 to n − 1: index i has the weight 1 / (i + 1)^exponent, so a few keys are hot. */
export class Zipf {
  private readonly cumulative: Float64Array

  constructor(n: number, exponent: number) {
    this.cumulative = new Float64Array(n)
    let sum = 0
    for (let index = 0; index < n; index++) {
      sum += 1 / pow(index + 1, exponent)
      this.cumulative[index] = sum
    }
  }

  draw(random: Random): number {
    const mark = random.next() * (this.cumulative[this.cumulative.length - 1] as number)
    let low = 0
    let high = this.cumulative.length - 1
    while (low < high) {
      const middle = (low + high) >> 1
      if ((this.cumulative[middle] as number) > mark) high = middle
      else low = middle + 1
    }
    return low
  }
}
