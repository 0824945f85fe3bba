/** The numbers below a count, sorted into groups. Within a group they keep their order. */
export class Groups {
  private readonly starts: Int32Array
  private readonly members: Int32Array

  /** `groupOf` returns a negative number to leave an item out. */
  constructor(itemCount: number, groupCount: number, groupOf: (item: number) => number) {
    const starts = new Int32Array(groupCount + 1)
    for (let item = 0; item < itemCount; item++) {
      const group = groupOf(item)
      if (group >= 0) (starts[group] as number)++
    }
    for (let group = 1; group <= groupCount; group++) {
      ;(starts[group] as number) += starts[group - 1] as number
    }
    this.members = new Int32Array(starts[groupCount] as number)
    for (let item = itemCount - 1; item >= 0; item--) {
      const group = groupOf(item)
      if (group >= 0) this.members[--(starts[group] as number)] = item
    }
    this.starts = starts
  }

  of(group: number): Int32Array {
    return this.members.subarray(this.starts[group], this.starts[group + 1])
  }
}
