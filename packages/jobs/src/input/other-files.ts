/** Files that people give as a scenario by mistake, with advice on what to do instead. */
const others: readonly {
  readonly is: (path: string) => boolean
  readonly advice: (path: string) => string
}[] = [
  {
    is: (path) => /\.[cm]?[jt]sx?$/i.test(path),
    advice: (path) =>
      `${path} is a program, not a scenario: give a protocol of quorate list, or a scenario in YAML or JSON`,
  },
  {
    is: (path) => /\.trace$/i.test(path),
    advice: (path) => `${path} is a recorded run: use quorate replay ${path}`,
  },
  {
    is: (path) => /\.(csv|tsv)$/i.test(path),
    advice: (path) =>
      `${path} is a table, not a scenario: a table of latencies is given as --network ${path}`,
  },
  {
    is: (path) => /\.(edn|jsonl)$/i.test(path),
    advice: (path) => `${path} is a history, not a scenario: use quorate linearizable ${path}`,
  },
]

/** Advice for a file that is known not to be a scenario; undefined for any other. */
export function otherFile(path: string): string | undefined {
  return others.find(({ is }) => is(path))?.advice(path)
}
