/** The text of write `n` of a cluster. It can be found as it is in the cluster's log. */
export function writeName(cluster: string, n: number): string {
  return `${cluster}-write-${String(n).padStart(4, '0')}`
}

/** The highest number among the writes whose text is in these bytes; 0 if there is none. */
export function lastWriteIn(bytes: Uint8Array): number {
  const found = Buffer.from(bytes)
    .toString('latin1')
    .matchAll(/-write-(\d{4})/g)
  return [...found].reduce((last, [, n]) => Math.max(last, Number(n)), 0)
}

/** What one client has written, one write after the other. It decides the sweep, and knows nothing of the files. */
export interface History {
  /** All writes that were sent, in order. */
  readonly sent: readonly string[]
  /** Those that were acknowledged, in order. */
  readonly acknowledged: readonly string[]
}

/** Why these writes are no prefix of the history; undefined if they are one. An unanswered write may be missing. */
export function whyNoPrefix(
  served: readonly string[],
  { sent, acknowledged }: History,
): string | undefined {
  let next = 0
  for (const write of served) {
    const position = sent.indexOf(write)
    if (position === -1) return `it has ${write}, which was never sent`
    if (position < next) return `it has ${write} twice, or out of order`
    const skipped = sent.slice(next, position).find((other) => acknowledged.includes(other))
    if (skipped !== undefined) return `it has ${write}, but not ${skipped}`
    next = position + 1
  }
  return undefined
}

export function countAcknowledged(served: readonly string[], { acknowledged }: History): number {
  return served.filter((write) => acknowledged.includes(write)).length
}
