/** User-defined protocols. */
export { defineProtocol, type ProtocolDeclaration } from './define-protocol.ts'
export { registerProtocolFile } from './register-protocol-file.ts'
export { protocolFile } from './registry.ts'
