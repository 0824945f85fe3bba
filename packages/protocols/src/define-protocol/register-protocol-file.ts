import { withDerivedMembers } from '@quorate/protocol-api/contract/complete-protocol'
import { defineProtocol, type ProtocolDeclaration } from './define-protocol.ts'
import { registerProtocol } from './registry.ts'

/**
 * Registers the protocol that a file exports under the file's name.
 * @returns the name that the protocol declares, under which it is registered too
 * @throws RangeError that names the file, if it exports no protocol or an incomplete one
 */
export function registerProtocolFile(
  file: string,
  exported: { readonly [name: string]: unknown },
): string {
  const protocol = declaredIn(exported)
  if (protocol === undefined) {
    if ('roles' in Object(exported.default))
      throw new RangeError(`${file} describes a system. To test it, write quorate test ${file}`)
    const example = 'export default defineProtocol({ name, family, shape, node })'
    throw new RangeError(`${file} exports no protocol: write ${example}`)
  }
  try {
    registerProtocol(withDerivedMembers({ ...defineProtocol(protocol), name: file }))
    return protocol.name
  } catch (error) {
    if (error instanceof RangeError) throw new RangeError(`${file}: ${error.message}`)
    throw error
  }
}

/** The default export, or else the first export that is a protocol. */
function declaredIn(exported: {
  readonly [name: string]: unknown
}): ProtocolDeclaration | undefined {
  const found = [exported.default, ...Object.values(exported)].find(
    (value) => typeof value === 'object' && value !== null && 'node' in value,
  )
  return found as ProtocolDeclaration | undefined
}
