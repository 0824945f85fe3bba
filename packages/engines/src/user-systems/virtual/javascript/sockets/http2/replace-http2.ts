// `node:http2` does not export the classes of its sessions and streams, and `process.binding` does not offer its
// native module. This module finds their prototypes through assignments that Node.js makes to each new instance.

import { whenLoaded } from '../../module-loading.ts'
import { JSStream, ownerKey } from '../bindings.ts'
import { connectSessionsToSockets } from './session-transport.ts'

/** By the name of a class. */
type Patches = Record<string, (prototype: object) => void>

/** Makes `node:http2` use virtual sockets, once the program loads it. */
export function replaceHttp2(): void {
  whenLoaded('http2', () => {
    const asyncWrap: object = Object.getPrototypeOf(JSStream.prototype)
    patchAtFirstAssignment(asyncWrap, ownerKey, { Http2Session: connectSessionsToSockets })
  })
}

/** Patches a subclass of `base` when the property `key` is first assigned to one of its instances. */
function patchAtFirstAssignment(base: object, key: symbol, patches: Patches): void {
  const pending = new Map(Object.entries(patches))
  Object.defineProperty(base, key, {
    configurable: true,
    set(this: object, value: unknown) {
      const attributes = { writable: true, enumerable: true, configurable: true }
      Object.defineProperty(this, key, { value, ...attributes })
      const { name, prototype } = this.constructor
      pending.get(name)?.(prototype)
      if (pending.delete(name) && pending.size === 0) Reflect.deleteProperty(base, key)
    },
  })
}
