/** The networks whose coins are worth nothing. This package deals with no other. */
export type TestNetwork = 'regtest' | 'testnet' | 'signet'

/** The bech32 prefix of each network. */
export const witnessPrefixes: { readonly [network in TestNetwork]: string } = {
  regtest: 'bcrt',
  testnet: 'tb',
  signet: 'tb',
}

/** The Base58Check version bytes, which are the same on all three networks. */
export const prefixes = { keyHash: 111, scriptHash: 196, privateKey: 239 } as const

/** Mainnet's prefixes, recognised so that the error can explain why they are rejected. */
export const mainnetPrefixes = {
  witness: 'bc',
  keyHash: 0,
  scriptHash: 5,
  privateKey: 128,
} as const
