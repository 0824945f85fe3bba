/** The classes and goals of the built-in protocols. A user's protocol may copy them, but has not declared them. */
const builtInParts = new WeakSet<object>()

export function markAsBuiltIn(part: object): void {
  builtInParts.add(part)
}

export function isBuiltIn(part: object): boolean {
  return builtInParts.has(part)
}

/** Whether a class is that of a built-in protocol, or extends one. */
export function extendsBuiltIn(node: object | null): boolean {
  return builtInBaseOf(node) !== undefined
}

/** The class of the built-in protocol that this class is, or extends. */
export function builtInBaseOf<Class extends object>(node: Class | null): Class | undefined {
  if (node === null) return undefined
  return isBuiltIn(node) ? node : builtInBaseOf<Class>(Object.getPrototypeOf(node))
}
