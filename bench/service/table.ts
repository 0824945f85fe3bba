export const print = (line: string) => process.stdout.write(`${line}\n`)

export const row = (...cells: (string | number)[]) => print(`| ${cells.join(' | ')} |`)

export const median = (values: readonly number[]) =>
  values.toSorted((a, b) => a - b)[values.length >> 1] ?? 0

/** The cells for etcd's figure, Quorate's figure, and their ratio. */
export const withRatio = ([etcd = 0, ours = 0]: readonly number[]) => [
  Math.round(etcd),
  Math.round(ours),
  (ours / etcd).toFixed(2),
]
