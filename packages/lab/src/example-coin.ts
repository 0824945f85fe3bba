/**
 * The chain of `examples/chains/coin.ts`, which the lab's menu offers beside the built-in protocols. It starts without
 * simulated clients, because they would spend the coins before the reader can.
 */
export const exampleCoin = {
  name: 'coin',
  title: 'An example coin',
  settings: [['workload', 'none']],
} as const

/** The commands do not know the coin by its name, so this writes its file first, and runs that. */
export function withCoinFile(replay: string): string {
  const { name } = exampleCoin
  const run = replay.replace(new RegExp(`(?<=^quorate run |"protocol":")${name}`), `./${name}.ts`)
  return `quorate new ${name} --example ${name}; ${run}`
}
