import type { Ignorer } from '../../../scripts/mutation/mutants.ts'

/** The members of Babel's paths that the rules use. Stryker's own type has none. */
interface Path {
  readonly key: string | number
  readonly node: { readonly operator?: string }
  readonly parentPath: Path
  readonly type: string
  get(key: string): Path
  toString(): string
}

/** Keeps Stryker from mutating the declaration, the parameters' declarations, and what runs only with fixed=0. */
export const leftOut: Ignorer = {
  shouldIgnore(given) {
    const path = given as Path
    const isLeftOut = isCallOf('defineProtocol', path) || declaresParameters(path) || isBug(path)
    return isLeftOut ? 'not part of the correct algorithm' : undefined
  },
}

function isCallOf(name: string, path: Path): boolean {
  return path.type === 'CallExpression' && path.get('callee').toString() === name
}

function declaresParameters(path: Path): boolean {
  return (
    path.type === 'ObjectProperty' &&
    path.get('key').toString() === 'parameters' &&
    isCallOf('machine', path.parentPath.parentPath)
  )
}

/** Whether it is a branch, or a right operand, that fixed=1 skips. */
function isBug({ key, parentPath: parent }: Path): boolean {
  if (key === 'alternate') return valueIfFixed(parent.get('test')) === true
  if (key === 'consequent') return valueIfFixed(parent.get('test')) === false
  if (key !== 'right' || parent.type !== 'LogicalExpression') return false
  const left = valueIfFixed(parent.get('left'))
  return parent.node.operator === '&&' ? left === false : left === true
}

/** Undefined if the condition depends on more than the parameter. */
function valueIfFixed(condition: Path): boolean | undefined {
  const text = condition.toString()
  if (text === 'this.parameters.fixed') return true
  return text === '!this.parameters.fixed' ? false : undefined
}
