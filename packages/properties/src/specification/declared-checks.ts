/** What an author has declared must be exercised before a check may say that it held. */

import type { Protocol } from '@quorate/protocol-api'
import { extendsBuiltIn } from '@quorate/protocol-api/contract/built-in-parts'
import { checkedName } from '@quorate/protocol-api/contract/checked-name'
import type { Examined } from '@quorate/protocol-api/contract/verdict'
import { listText } from '@quorate/protocol-api/text/caption-text'
import { standardProperties } from '../standard-properties.ts'
import { goalsOf } from './goals.ts'
import { ownKindsOf } from './own-commands.ts'

/** Something that a protocol declares, and that nothing has exercised. */
export interface Unexercised {
  /** Such as `the goal 'totality'`. */
  readonly what: string
  /** What was missing, and what to do about it. */
  readonly advice: string
}

interface CheckedProperty {
  readonly name: string
  readonly examined?: Examined | undefined
}

/**
 * @param properties those that were checked. A declared property that is not among them was not selected.
 * @param sentKinds the kinds of command that clients have sent
 */
export function unexercisedIn(
  protocol: Protocol,
  properties: readonly CheckedProperty[],
  sentKinds: readonly string[],
): Unexercised[] {
  const commands = ownKindsOf(protocol)
    .filter((kind) => !sentKinds.includes(kind))
    .map((kind) => ({
      what: `the command '${kind}'`,
      advice: 'no client sent it; add it to commands, or check that nextCommand returns it',
    }))
  const idle = properties.flatMap(({ name, examined }) => {
    const declared = examined?.count === 0 && declarationOf(protocol, name)
    return declared ? { what: declared.what, advice: `${examined.text}; ${declared.advice}` } : []
  })
  return [...commands, ...idle]
}

function declarationOf(protocol: Protocol, name: string): Unexercised | undefined {
  const { node, monitors = [], invariants, model, shape, finality } = protocol
  const isNamed = ({ property }: { readonly property: string }) => property === name
  if (monitors.some(isNamed))
    return {
      what: `the monitor '${name}'`,
      advice: 'check that the nodes produce the events that it waits for',
    }
  if (goalsOf(protocol).some(isNamed))
    return { what: `the goal '${name}'`, advice: "check that its condition 'whenever' can hold" }
  if (name === 'linearizability' && model)
    return { what: 'the model', advice: "check that the nodes reply with { kind: 'done' }" }
  // The other members may have been copied from a built-in protocol.
  if (extendsBuiltIn(node)) return undefined
  if (invariants.some(isNamed))
    return { what: `the invariant '${name}'`, advice: 'check that the nodes do something' }
  const isFinal = finality === 'delayed' || finality === 'immediate' || 'hasFinalRule' in node
  if (shape === 'chain' && isFinal && name === 'the head extends the finalised block')
    return {
      what: 'the rule for finality',
      advice: "check that it selects a block of a long chain, or declare finality: 'none'",
    }
  if (
    standardProperties.some((row) => row.name === name || checkedName(protocol, row.name) === name)
  )
    return undefined
  return {
    what: `the checker '${name}'`,
    advice: 'check that the nodes produce the events that it observes',
  }
}

/** The end of a verdict's line: `the goal 'totality' was not exercised`. */
export function unexercisedText(unexercised: readonly string[]): string {
  return `${listText(unexercised)} ${unexercised.length === 1 ? 'was' : 'were'} not exercised`
}
