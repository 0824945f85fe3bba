import type { WalletSettings } from '@quorate/bitcoin'
import { UsageError } from '@quorate/primitives/usage-error'
import type { Settings } from './settings.ts'

const addressTypes = ['legacy', 'p2sh-segwit', 'bech32', 'bech32m'] as const
/** Deriving this many keys takes seconds. */
const maxKeypoolSize = 10_000

/** @throws UsageError if a value is invalid */
export function walletSettingsOf(settings: Settings): Partial<WalletSettings> {
  const [addressType, changeType] = [typeOf(settings, 'address'), typeOf(settings, 'change')]
  const [maxFee, minFeeRate, feeRate] = ['maxtxfee', 'mintxfee', 'paytxfee'].map((name) =>
    settings.satoshis(name),
  )
  const keypoolSize = settings.integer('keypool', maxKeypoolSize)
  const named = settings.list('wallet')
  // `-nowallet` also overrides `load_on_startup`.
  const isNegated = settings.text('wallet') === undefined && !settings.flag('wallet', true)
  return {
    loadsAtStartup: (name, setting) => named.includes(name) || (setting === true && !isNegated),
    ...(addressType && { addressType }),
    ...(changeType && { changeType }),
    replaceable: settings.flag('walletrbf', true),
    ...(maxFee !== undefined && { maxFee }),
    ...(minFeeRate !== undefined && { minFeeRate }),
    // 0 leaves the rate to the estimate.
    ...(feeRate && { feeRate }),
    ...(keypoolSize !== undefined && { keypoolSize: Math.max(keypoolSize, 1) }),
  }
}

function typeOf(settings: Settings, purpose: 'address' | 'change') {
  const name = settings.text(`${purpose}type`)
  const type = addressTypes.find((known) => known === name)
  if (name && type === undefined) throw new UsageError(`Unknown ${purpose} type '${name}'`)
  return type
}
