import type { AnyNode, AnyNodeClass, Mutant } from '@quorate/protocol-api'

/** A subclass of the correct class with the methods that the named planted bugs override. Other names are ignored. */
export function withPlantedBugs<Node extends AnyNode>(
  correct: AnyNodeClass<Node>,
  mutants: readonly Mutant<Node>[],
  names: ReadonlySet<string>,
): AnyNodeClass<Node> {
  class Faulty extends (correct as AnyNodeClass) {}
  for (const { name, node } of mutants) {
    if (!names.has(name)) continue
    const { constructor: _, ...methods } = Object.getOwnPropertyDescriptors(node.prototype)
    Object.defineProperties(Faulty.prototype, methods)
  }
  return Faulty as unknown as AnyNodeClass<Node>
}
