/** Protocols of one's own. */
export { defineProtocol, type ProtocolDeclaration } from './define-protocol.ts'
export { makeFileKnown, protocolFile } from './protocol-file.ts'
export { makeKnown } from './registry.ts'
