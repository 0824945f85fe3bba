import type { DefinedProtocol } from '@quorate/protocol-api'
import { registerProtocol } from '@quorate/protocols/define-protocol/registry'

type Loader = () => Promise<{ readonly default: DefinedProtocol }>

/** Vite replaces the call of `glob` by a dynamic import. A plain import would take the file into this package's build. */
const loaders = Object.values(import.meta.glob('../../../../examples/chains/coin.ts')) as Loader[]

/** Registers the example coin, and does so every time, because a user's chain may have taken its name meanwhile. */
export async function loadCoin(): Promise<void> {
  for (const load of loaders) registerProtocol((await load()).default)
}
