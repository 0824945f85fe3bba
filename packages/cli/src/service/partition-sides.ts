import { UsageError } from '@quorate/primitives/usage-error'
import type { Sides } from './partition-requests.ts'

export function wordsOfSides(text: string): string[][] {
  return text.split('|').map((side) => side.split(',').map((word) => word.trim()))
}

/**
 * Reads sides as the simulator's fault `partition` has them: `0,1|2` or `0|rest`.
 * @param requiredCount the nodes from this number on may be left out
 * @param numberOf translates the name of a node
 * @throws UsageError
 */
export function sidesIn(
  text: string,
  nodeCount: number,
  requiredCount = nodeCount,
  numberOf = (word: string) => word,
  nameOf = (node: number) => `node ${node}`,
): Sides {
  const refusal = (problem: string) => new UsageError(`--partition is '${text}': ${problem}`)
  const nodes = Array.from({ length: nodeCount }, (_, node) => node)
  const typed = wordsOfSides(text)
  if (typed.length < 2)
    throw refusal("give two or more sides, and put them in quotes, as in '0|1,2'")
  const groups = typed.map((side) => side.map((word) => (word === 'rest' ? word : numberOf(word))))
  const words = groups.flat()
  const unknown = words.find((word) => word !== 'rest' && !nodes.map(String).includes(word))
  if (unknown !== undefined)
    throw refusal(`'${unknown}' is not a node: use the numbers 0 to ${nodeCount - 1}, or rest`)
  const repeated = typed.flat()[words.findIndex((word, index) => words.indexOf(word) < index)]
  if (repeated !== undefined) throw refusal(`it names ${repeated} twice: put each node on one side`)
  const rest = nodes.filter((node) => !words.includes(String(node)))
  const missing = rest.find((node) => node < requiredCount)
  if (missing !== undefined && !words.includes('rest'))
    throw refusal(`${nameOf(missing)} is on no side: put each node on one side`)
  if (rest.length === 0 && words.includes('rest'))
    throw refusal('no node is left for rest: leave it out')
  return groups.map((side) => side.flatMap((word) => (word === 'rest' ? rest : Number(word))))
}
