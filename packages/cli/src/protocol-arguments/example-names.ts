/** The protocols that `quorate new --example` writes. */
const exampleProtocols = ['register', 'lease-lock', 'broadcast']

/** The chains that `quorate new --example` writes. */
export const exampleChains = [
  'coin',
  'bitcoin',
  'ghost',
  'ethereum',
  'per-block',
  'cw-144',
  'asert',
  'clique',
  'aura',
]

export const exampleNames = [...exampleProtocols, ...exampleChains]
