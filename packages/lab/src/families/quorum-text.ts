/** A count against its quorum: `2 of 3`, or `4 (3 needed)` once it exceeds the quorum. */
export function quorumText(count: number, needed: number): string {
  return count > needed ? `${count} (${needed} needed)` : `${count} of ${needed}`
}
