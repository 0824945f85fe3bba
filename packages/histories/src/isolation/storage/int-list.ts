/** A growing list of 32-bit integers. The garbage collector does not have to scan it. */
export class IntList {
  length = 0
  private items = new Int32Array(64)

  push(item: number): void {
    if (this.length === this.items.length) this.grow()
    this.items[this.length++] = item
  }

  get(index: number): number {
    return this.items[index] as number
  }

  set(index: number, item: number): void {
    this.items[index] = item
  }

  private grow(): void {
    // Pages that are never written take no memory, so a large factor only saves copying.
    const larger = new Int32Array(this.length * 4)
    larger.set(this.items)
    this.items = larger
  }
}
