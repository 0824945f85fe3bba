import { didYouMean } from '@quorate/primitives/nearest-name'
import { UsageError, withUsageErrors } from '@quorate/primitives/usage-error'
import { variantNamed } from '@quorate/protocols'
import type { ChainDeclaration } from '@quorate/user-chains/declaration'
import { type Strategy, selfishMining } from '@quorate/user-chains/strategy'

/**
 * The rules of a mined chain.
 * @throws UsageError that says why any other protocol cannot be searched
 */
export function chainNamed(name: string): ChainDeclaration {
  const { protocol, node } = withUsageErrors(() => variantNamed(name))
  if (protocol.family !== 'proof-of-work')
    throw new UsageError(
      `${name} is not a mined chain: incentives tries only ways to cheat with hash power`,
    )
  // A subclass may override what the rules say.
  if (Object.hasOwn(node, 'chain')) return Reflect.get(node, 'chain')
  throw new UsageError(
    `the attacker has to ask a chain's rules, but ${name} is a class: write its rules with defineChain, starting from quorate new my-chain --example bitcoin`,
  )
}

/** @throws UsageError if the chain has no such policy */
export function strategyNamed(chain: ChainDeclaration, name: string): Strategy {
  const names = ['selfish-mining', ...Object.keys(chain.policies ?? {})]
  if (name === 'selfish-mining') return selfishMining
  if (names.includes(name)) return { attack: name, parameters: {} }
  throw new UsageError(
    `unknown policy '${name}': the policies are ${names.join(', ')}${didYouMean(name, names)}`,
  )
}
