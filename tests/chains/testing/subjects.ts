import type { Subject } from './subject.ts'

const example = (name: string, windowBlocks: number) => ({
  file: `examples/chains/${name}.ts`,
  windowBlocks,
})
const real = (name: string, windowBlocks: number) => ({
  file: `tests/chains/rules/${name}.ts`,
  windowBlocks,
})

/** The mined examples, and the rules of real chains. */
export const subjects = {
  asert: example('asert', 288),
  bitcoin: example('bitcoin', 2_016),
  'bitcoin with BIP 54': { ...example('bitcoin', 2_016), parameters: { bip54: 1 } },
  'cw-144': example('cw-144', 147),
  ethereum: example('ethereum', 200),
  ghost: example('ghost', 0),
  heaviest: example('heaviest', 100),
  'per-block': example('per-block', 100),
  dgw: real('dgw', 24),
  'dgw-24': real('dgw-24', 24),
  eda: real('eda', 2_016),
  growing: real('growing', 720),
  horizen: real('horizen', 0),
  litecoin: real('litecoin', 2_016),
  lwma: real('lwma', 60),
  'lwma-2018': real('lwma-2018', 60),
  mess: real('mess', 0),
  monero: real('monero', 735),
  longest: real('longest', 2_016),
  testnet3: real('testnet', 2_016),
  testnet4: { ...real('testnet', 2_016), parameters: { bip94: 1 } },
  zcash: real('zcash', 28),
} satisfies { readonly [name: string]: Subject }
