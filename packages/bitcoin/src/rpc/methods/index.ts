import { RpcError } from '../../rpc-error.ts'
import type { Methods } from '../rpc-context.ts'
import { addressMethods } from './addresses.ts'
import { blockTemplateMethods } from './block-template.ts'
import { blockchainMethods } from './blockchain.ts'
import { controlMethods } from './control.ts'
import { descriptorActivityMethods } from './descriptor-activity.ts'
import { feeBumpingMethods } from './fee-bumping.ts'
import { feeEstimateMethods } from './fee-estimates.ts'
import { filterMethods } from './filters.ts'
import { helpFor } from './help.ts'
import { mempoolMethods } from './mempool.ts'
import { miningMethods } from './mining.ts'
import { networkMethods } from './network.ts'
import { psbtMethods } from './psbt.ts'
import { rawTransactionMethods } from './raw-transactions.ts'
import { searchMethods } from './searches.ts'
import { statisticsMethods } from './statistics.ts'
import { testControlMethods } from './test-control.ts'
import { transactionLookupMethods } from './transaction-lookup.ts'
import { transactionMethods } from './transactions.ts'
import { utxoSetMethods } from './utxo-set.ts'
import { waitingMethods } from './waiting.ts'
import { walletAddressMethods } from './wallet-addresses.ts'
import { walletCoinMethods } from './wallet-coins.ts'
import { walletHdKeyMethods } from './wallet-hd-keys.ts'
import { walletImportMethods } from './wallet-imports.ts'
import { walletPaymentMethods } from './wallet-payments.ts'
import { walletTransactionMethods } from './wallet-transactions.ts'
import { walletsMethods } from './wallets.ts'

const sections = {
  Blockchain: {
    ...blockchainMethods,
    ...filterMethods,
    ...mempoolMethods,
    ...descriptorActivityMethods,
    ...searchMethods,
    ...statisticsMethods,
    ...utxoSetMethods,
    ...waitingMethods,
  },
  Control: controlMethods,
  Mining: { ...miningMethods, ...blockTemplateMethods },
  Network: networkMethods,
  Rawtransactions: {
    ...transactionLookupMethods,
    ...transactionMethods,
    ...rawTransactionMethods,
    ...psbtMethods,
  },
  Util: { ...addressMethods, ...feeEstimateMethods },
  Wallet: {
    ...walletsMethods,
    ...walletAddressMethods,
    ...walletCoinMethods,
    ...walletHdKeyMethods,
    ...walletImportMethods,
    ...walletPaymentMethods,
    ...feeBumpingMethods,
    ...walletTransactionMethods,
  },
  // Only regtest runs these, and it passes the context that they need.
  Quorate: testControlMethods as Methods,
}

/** All JSON-RPC methods. */
export const methods = methodsOf(sections)
export const methodsWithoutWallets = methodsOf({ ...sections, Wallet: {} })

/** Regtest's controls mine without a limit on the hash rate, or overrule the node's choice of chain. */
function isRegtestControl(name: string): boolean {
  const others = /^(generate|invalidateblock|reconsiderblock|preciousblock|sendmsgtopeer)/
  return name in testControlMethods || others.test(name)
}

/** The methods of a private network's node. `help` does not list regtest's controls, and a call says why it fails. */
export function methodsWithoutControls(): Methods {
  const run = () => {
    throw new RpcError(
      'methodNotFound',
      'Method not found: it is off on a private network, where nobody controls the chain',
    )
  }
  const refusing = Object.entries(methods).map(([name, method]) => [name, { ...method, run }])
  const allowed = Object.entries(sections).map(([title, section]) => [
    title,
    Object.fromEntries(Object.entries(section).filter(([name]) => !isRegtestControl(name))),
  ])
  return { ...Object.fromEntries(refusing), ...methodsOf(Object.fromEntries(allowed)) }
}

function methodsOf(titled: { readonly [title: string]: Methods }): Methods {
  return Object.assign({}, ...Object.values(titled), helpFor(titled))
}
