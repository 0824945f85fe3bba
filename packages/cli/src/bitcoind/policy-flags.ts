/** Bitcoin Core's flags for the mempool policy. */

import type { MempoolPolicy } from '@quorate/bitcoin'
import { UsageError } from '@quorate/primitives/usage-error'
import type { Settings } from './settings.ts'

type PolicyKey = keyof MempoolPolicy

/** In BTC per 1,000 virtual bytes. */
const feeRateFlags: { readonly [flag: string]: PolicyKey } = {
  minrelaytxfee: 'minRelayFeeRate',
  incrementalrelayfee: 'incrementalRelayFeeRate',
  dustrelayfee: 'dustRelayFeeRate',
  blockmintxfee: 'blockMinFeeRate',
}

/** Each with the factor from the flag's unit to the setting's. */
const integerFlags: { readonly [flag: string]: readonly [PolicyKey, number] } = {
  limitancestorcount: ['maxAncestors', 1],
  limitancestorsize: ['maxAncestorVbytes', 1_000],
  limitdescendantcount: ['maxDescendants', 1],
  limitdescendantsize: ['maxDescendantVbytes', 1_000],
  maxmempool: ['maxMempoolBytes', 1_000_000],
  mempoolexpiry: ['expirySeconds', 3_600],
  datacarriersize: ['maxDataCarrierBytes', 1],
  bytespersigop: ['bytesPerSigop', 1],
}

export const policyFlags = [
  'acceptnonstdtxn',
  'permitbaremultisig',
  'datacarrier',
  ...Object.keys(feeRateFlags),
  ...Object.keys(integerFlags),
]

/** @throws UsageError if a value is invalid */
export function policyOf(settings: Settings): Partial<MempoolPolicy> {
  checkMempoolSize(settings)
  const feeRates = Object.entries(feeRateFlags).map(([flag, name]) => [
    name,
    settings.satoshis(flag),
  ])
  const integers = Object.entries(integerFlags).map(([flag, [name, factor]]) => {
    const value = settings.integer(flag, 2 ** 32)
    return [name, value && value * factor]
  })
  return {
    ...Object.fromEntries([...feeRates, ...integers].filter(([, value]) => value !== undefined)),
    ...(!settings.flag('datacarrier', true) && { maxDataCarrierBytes: 0 }),
    acceptNonstandard: settings.flag('acceptnonstdtxn', false),
    permitBareMultisig: settings.flag('permitbaremultisig', true),
  }
}

/** Bitcoin Core needs room for 40 transactions with the most descendants. */
function checkMempoolSize(settings: Settings): void {
  const minMegabytes = Math.ceil(((settings.integer('limitdescendantsize') ?? 101) * 40) / 1_000)
  if ((settings.integer('maxmempool') ?? 300) < minMegabytes)
    throw new UsageError(`-maxmempool must be at least ${minMegabytes} MB`)
}
