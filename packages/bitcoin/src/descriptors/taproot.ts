/** The descriptors `tr()` (BIP386) and `rawtr()`. */

import {
  hashOfBranch,
  hashOfLeaf,
  payToWitnessProgram,
  tapscriptLeaf,
} from '@quorate/bitcoin-rules/script'
import { taprootKey, xOnly } from '../keys/output-scripts.ts'
import type { ScriptPath } from '../keys/spending-conditions.ts'
import type { Descriptor } from './described-script.ts'
import {
  type DerivedKey,
  DescriptorError,
  type KeyExpression,
  keyExpressionOf,
  keyText,
} from './key-expression.ts'
import { miniscriptOf } from './miniscript.ts'

/** A leaf or a branch of a script tree. */
interface Tree {
  readonly publicText: string
  readonly keys: readonly KeyExpression[]
  at(index: number): DerivedTree
}

interface DerivedTree {
  readonly hash: Uint8Array
  readonly text: string
  readonly keys: readonly DerivedKey[]
  /** Each with the hashes that lead from it to `hash`. */
  readonly leaves: readonly { readonly path: ScriptPath; readonly proof: readonly Uint8Array[] }[]
}

const maxDepth = 128

/** @param inner the internal key, and perhaps a script tree */
export function taprootDescriptor(inner: string): Descriptor {
  const [keyPart, treePart] = splitAtComma(inner)
  const expression = keyExpressionOf(keyPart, 'x-only', 'tr()')
  const tree = treePart === undefined ? undefined : treeOf(treePart, 0)
  return {
    publicText: `tr(${expression.publicText}${tree ? `,${tree.publicText}` : ''})`,
    keys: [expression, ...(tree?.keys ?? [])],
    at: (index) => {
      const [key, derived] = [expression.at(index), tree?.at(index)]
      const internalKey = xOnly(key.publicKey)
      const output = taprootKey(internalKey, derived?.hash)
      const header = [tapscriptLeaf + Number(output.isOdd), ...internalKey]
      return {
        scriptPubKey: payToWitnessProgram({ version: 1, program: output.publicKey }),
        keys: [key, ...(derived?.keys ?? [])],
        text: `tr(${keyText(key, true)}${derived ? `,${derived.text}` : ''})`,
        internalKey,
        merkleRoot: derived?.hash,
        paths: derived?.leaves.map(({ path, proof }) => ({
          ...path,
          controlBlock: Uint8Array.from([...header, ...Buffer.concat(proof)]),
        })),
      }
    },
  }
}

/** @param inner the output key itself */
export function rawTaprootDescriptor(inner: string): Descriptor {
  if (inner.includes(',')) throw new DescriptorError('rawtr(): only one key expected.')
  const expression = keyExpressionOf(inner, 'x-only', 'rawtr()')
  return {
    publicText: `rawtr(${expression.publicText})`,
    keys: [expression],
    at: (index) => {
      const key = expression.at(index)
      const scriptPubKey = payToWitnessProgram({ version: 1, program: xOnly(key.publicKey) })
      return { scriptPubKey, keys: [key], text: `rawtr(${keyText(key, true)})` }
    },
  }
}

function treeOf(text: string, depth: number): Tree {
  if (depth > maxDepth)
    throw new DescriptorError(`tr() supports at most ${maxDepth} nesting levels`)
  if (!text.startsWith('{')) return leafOf(text)
  const [leftPart, rightPart] = splitAtComma(text.slice(1, -1))
  if (rightPart === undefined || !text.endsWith('}'))
    throw new DescriptorError('tr(): a branch is written {LEFT,RIGHT}')
  const [left, right] = [treeOf(leftPart, depth + 1), treeOf(rightPart, depth + 1)]
  return {
    publicText: `{${left.publicText},${right.publicText}}`,
    keys: [...left.keys, ...right.keys],
    at: (index) => {
      const [one, other] = [left.at(index), right.at(index)]
      const beside = ({ leaves }: DerivedTree, { hash }: DerivedTree) =>
        leaves.map(({ path, proof }) => ({ path, proof: [...proof, hash] }))
      return {
        hash: hashOfBranch(one.hash, other.hash),
        text: `{${one.text},${other.text}}`,
        keys: [...one.keys, ...other.keys],
        leaves: [...beside(one, other), ...beside(other, one)],
      }
    },
  }
}

function leafOf(text: string): Tree {
  const miniscript = miniscriptOf(text, true)
  return {
    ...miniscript,
    at: (index) => {
      const { path, ...derived } = miniscript.at(index)
      return { ...derived, hash: hashOfLeaf(path.script), leaves: [{ path, proof: [] }] }
    },
  }
}

/** Splits at the first comma outside of all brackets, if there is one. */
function splitAtComma(text: string): readonly [string, string?] {
  let depth = 0
  for (const { 0: mark, index } of text.matchAll(/[(){},]/g)) {
    if (mark !== ',') depth += '({'.includes(mark) ? 1 : -1
    else if (depth === 0) return [text.slice(0, index), text.slice(index + 1)]
  }
  return [text]
}
