/**
 * The catalogue of built-in protocols.
 * @module quorate/protocols
 */

export { catalogue, protocolNamed, type Variant, variantNamed } from './catalogue.ts'
export { loadProtocol, protocolNames } from './load-built-in.ts'
