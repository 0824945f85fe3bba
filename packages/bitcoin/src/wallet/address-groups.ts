import type { TransactionOutput } from '@quorate/bitcoin-rules'
import { addressOf } from '../keys/address.ts'
import type { Wallet } from './wallet.ts'

/** A wallet's used addresses, grouped where a transaction has linked them as its inputs or its change. */
export function addressGroupsOf(wallet: Wallet): string[][] {
  const { node, keys } = wallet
  const own = (outputs: readonly TransactionOutput[]) =>
    outputs.flatMap(
      ({ lockingScript }) =>
        (keys.ofScript(lockingScript) && addressOf(lockingScript, 'regtest')) ?? [],
    )
  const groups = new Map<string, Set<string>>()
  const link = (addresses: readonly string[]) => {
    const group = new Set(addresses.flatMap((address) => [...(groups.get(address) ?? [address])]))
    for (const address of group) groups.set(address, group)
  }
  for (const transaction of wallet.transactions()) {
    const { outputs } = transaction
    const payers = own(node.spentBy(transaction))
    const change = outputs.filter(({ lockingScript }) => keys.ofScript(lockingScript)?.isChange)
    if (payers.length > 0) link([...payers, ...own(change)])
    for (const address of own(outputs)) link([address])
  }
  return Array.from(new Set(groups.values()), (group) => [...group])
}
