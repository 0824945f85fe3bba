import { formatCoins } from '@quorate/bitcoin/network/coin-amount'
import { NetworkClient } from '@quorate/bitcoin/network/network-client'
import type { Balance, BlockReference } from '@quorate/bitcoin/network/network-status'
import { formatInteger } from '@quorate/primitives/quantity'
import { oneLine } from '@quorate/primitives/usage-error'
import type { LocalNetwork, LocalNode } from '../bitcoin/local-network.ts'
import type { StateFlags } from '../service/chain-state.ts'
import { print } from '../service/connection.ts'
import { withNetworkErrors } from './chosen-network.ts'
import { addressOf, nodeByNumberOrName, unknownName } from './node-names.ts'
import { ifAvailable, noAnswer } from './node-requests.ts'
import { claimedName, keyOf } from './party-text.ts'

interface Reading {
  readonly node: LocalNode
  readonly block: BlockReference
  readonly balances: readonly Balance[]
}

/** A node that downloads the chain has a new head at every request. */
const maxReads = 3

/** `quorate get`: the balance of a name or an address, or of all that begin with a prefix. */
export function printBalances(
  network: LocalNetwork,
  key: string,
  flags: StateFlags,
): Promise<void> {
  return withNetworkErrors(async () => {
    const address = flags.prefix ? undefined : addressOf(network, key)
    if (!flags.prefix && address === undefined) {
      print(flags, null, '')
      process.stderr.write(`quorate: ${oneLine(unknownName(network, key))}\n`)
      return false
    }
    const asked =
      flags.node === undefined ? network.nodes : [nodeByNumberOrName(network, flags.node)]
    const matches = (balance: Balance) =>
      !flags.prefix ||
      [keyOf(network, balance), balance.address].some((word) => word.startsWith(key))
    for (const node of asked) {
      const reading = await ifAvailable(read(node, address, flags.timeout))
      if (!reading) continue
      printReading(network, { ...reading, balances: reading.balances.filter(matches) }, flags)
      return true
    }
    throw noAnswer(network, asked)
  })
}

/** Reads again if a block arrives meanwhile, so that the balances belong to the block that is reported. */
async function read(
  node: LocalNode,
  address: string | undefined,
  timeoutMs?: number,
): Promise<Reading> {
  const client = new NetworkClient(node.directory, timeoutMs)
  for (let reads = 1; ; reads++) {
    const { tip: block } = await client.status()
    const balances = address ? [await client.balance(address)] : await client.balances()
    if (reads === maxReads || (await client.status()).tip.id === block.id)
      return { node, block, balances }
  }
}

function printReading(
  network: LocalNetwork,
  { node, block, balances }: Reading,
  flags: StateFlags,
): void {
  const isStranger = (balance: Balance) => Number(keyOf(network, balance) === balance.address)
  const sorted = balances.toSorted(
    (a, b) =>
      isStranger(a) - isStranger(b) || keyOf(network, a).localeCompare(keyOf(network, b), 'en'),
  )
  const where = { node: network.nodes.indexOf(node), block, isFinal: false }
  for (const balance of sorted) {
    const { address, name, ...satoshis } = balance
    const [key, coins] = [keyOf(network, balance), formatCoins(balance.confirmed)]
    const cells = flags.prefix ? [key, coins, ...claimedName(network, balance)] : [coins]
    const document = { key, value: Number(coins), address, claimedName: name, satoshis, ...where }
    print(flags, document, cells.map((cell) => oneLine(cell)).join('\t'))
  }
  if (flags.json) return
  // As for a store, a pipe gets only the values.
  const origin = `Read on ${oneLine(node.name)} at height ${formatInteger(block.height)} (block ${block.id.slice(-12)}).`
  process.stderr.write(
    `${[origin, ...(flags.prefix ? [] : balances.flatMap(remarksOn))].join('\n')}\n`,
  )
}

function remarksOn({ confirmed, spendable, immature, incoming }: Balance): string[] {
  return [
    ...(spendable === confirmed ? [] : [`Spendable now: ${formatCoins(spendable)}`]),
    ...(immature > 0 ? [`Rewards that are too new to spend: ${formatCoins(immature)}`] : []),
    ...(incoming > 0 ? [`Incoming, but not in a block yet: ${formatCoins(incoming)}`] : []),
  ]
}
