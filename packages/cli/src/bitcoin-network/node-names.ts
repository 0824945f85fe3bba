import { shellWord } from '@quorate/primitives/shell-word'
import { UsageError } from '@quorate/primitives/usage-error'
import type { LocalNetwork, LocalNode } from '../bitcoin/local-network.ts'

// Names resolve only through local directories. A name in the chain proves nothing, since any miner can choose it.

/** A name has at most 32 bytes, so it cannot pose as a node's address. */
const addressPattern = /^(bcrt1\w+|\w{33,})$/i

/** The local node with this name or address. @throws UsageError if several nodes have the name */
function findNode({ folder, nodes }: LocalNetwork, word: string): LocalNode | undefined {
  const found = nodes.filter(({ name, address }) => word === name || word === address)
  if (found.length < 2) return found[0]
  throw new UsageError(
    `several nodes in '${folder}' are called ${word}: use one of the addresses ${found.map(({ address }) => address).join(', ')}`,
  )
}

/** The address that a word stands for. The node checks whether an address is valid. */
export function addressOf(network: LocalNetwork, word: string): string | undefined {
  return findNode(network, word)?.address ?? (addressPattern.test(word) ? word : undefined)
}

/** @throws UsageError */
export function payerNamed(network: LocalNetwork, word: string): LocalNode {
  const node = findNode(network, word)
  if (node) return node
  throw new UsageError(unknownName(network, word, "a payment needs the payer's key, so use"))
}

/** @throws UsageError */
export function nodeByNumberOrName(network: LocalNetwork, word: string): LocalNode {
  const node = network.nodes.find((_, number) => String(number) === word) ?? findNode(network, word)
  if (node) return node
  throw new UsageError(
    unknownName(network, word, `use a number up to ${network.nodes.length - 1}, or`),
  )
}

/** @param advice the words before the list of names */
export function unknownName(
  { folder, nodes, otherNodes }: LocalNetwork,
  word: string,
  advice = 'use an address, or',
): string {
  const other = otherNodes.find(({ name }) => name === word)
  if (other)
    return `${word} is on another network than the initial nodes in '${folder}': to use that network, give --data ${shellWord(other.directory)}`
  return `'${folder}' has no node '${word}': ${advice} ${nodes.length > 1 ? 'one of ' : ''}${namesOf(nodes)}`
}

export function namesOf(nodes: readonly { readonly name: string }[]): string {
  return nodes.map(({ name }) => name).join(', ')
}
