import { extendsClass, honestClasses } from '@quorate/protocol-api/contract/honest-classes'
import { type AnyNodeClass, withFields } from '@quorate/protocol-api/contract/machine'
import { ProtocolError } from '@quorate/protocol-api/contract/protocol-error'

/** An attack or a planted bug. */
type Variant = { readonly name: string; readonly node: AnyNodeClass }

/**
 * Rebuilds the attacks and planted bugs that a protocol has copied from another one, so that they run its own class.
 * One that cannot be rebuilt throws a `ProtocolError` when it is run, and chaos does not draw it.
 */
export function withOwnVariants<
  T extends { node: AnyNodeClass; attacks: readonly Variant[]; mutants: readonly Variant[] },
>(members: T): T {
  const own = members.node
  const onOwnClass = (variant: Variant) => {
    const base = honestClasses.get(variant) ?? own
    const isCopied = extendsClass(variant.node, base) && !extendsClass(variant.node, own)
    return isCopied ? rebuilt(variant, base, own) : variant
  }
  return {
    ...members,
    attacks: members.attacks.map(onOwnClass),
    mutants: members.mutants.map(onOwnClass),
  }
}

/** In a copied method, `super` still means `base`. So this is exact only if the two classes override different methods. */
function rebuilt<T extends Variant>(variant: T, base: AnyNodeClass, own: AnyNodeClass): T {
  if (!extendsClass(own, base) || variant.node.schema !== base.schema)
    return refused(variant, 'cannot be built on yours')
  const methods = methodsAbove(base, variant.node)
  const added = Object.entries(variant.node.state.fields).filter(([n]) => !(n in base.state.fields))
  const taken = { ...methodsAbove(base, own), ...own.state.fields }
  const names = [...Object.keys(methods), ...added.map(([name]) => name)]
  const clash = names.find((name) => Object.hasOwn(taken, name))
  if (clash) return refused(variant, `both it and your class define ${clash}`)
  const node = withFields(own as never, Object.fromEntries(added)) as unknown as AnyNodeClass
  Object.defineProperties(node.prototype, methods)
  return { ...variant, node }
}

function methodsAbove(base: AnyNodeClass, node: AnyNodeClass): PropertyDescriptorMap {
  if (node === base) return {}
  const { constructor: _, ...methods } = Object.getOwnPropertyDescriptors(node.prototype)
  return { ...methodsAbove(base, Object.getPrototypeOf(node)), ...methods }
}

function refused<T extends Variant>(variant: T, why: string): T {
  const construct = () => {
    throw new ProtocolError(
      `${variant.name} was written for another protocol's class, and ${why}: declare your own, as a subclass of your class`,
    )
  }
  const node = new Proxy(variant.node, { construct })
  return { ...variant, node, ...('inChaos' in variant && { inChaos: false }) }
}
