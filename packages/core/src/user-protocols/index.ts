/** User-defined protocols. */
export { defineProtocol, type ProtocolDeclaration } from './define-protocol.ts'
export { protocolFile, registerProtocolFile } from './protocol-file.ts'
