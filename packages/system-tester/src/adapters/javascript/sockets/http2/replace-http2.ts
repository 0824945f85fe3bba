// `node:http2` does not export the classes of its sessions and streams, and `process.binding` does not offer its
// native module. This module finds their prototypes through assignments that Node.js makes to each new instance.

import { whenLoaded } from '../../module-loading.ts'
import { JSStream, ownerKey } from '../bindings.ts'
import type { SocketLink } from '../host-sockets.ts'
import { replaceDateHeader } from './date-header.ts'
import { replaceFileResponses } from './file-responses.ts'
import { replaceIdleTimeout } from './idle-timeouts.ts'
import { replaceRoundTripTimes } from './round-trip-times.ts'
import { connectSessionsToSockets } from './session-transport.ts'

/** By the name of a class. */
type Patches = Record<string, (prototype: object) => void>

/** Makes `node:http2` use virtual sockets and virtual time, once the program loads it. */
export function replaceHttp2(link: SocketLink): void {
  whenLoaded('http2', () => {
    patchNativeSessions(link)
    patchSessionsAndStreams()
  })
}

function patchNativeSessions(link: SocketLink): void {
  const asyncWrap: object = Object.getPrototypeOf(JSStream.prototype)
  patchAtFirstAssignment(asyncWrap, ownerKey, {
    Http2Session(prototype) {
      connectSessionsToSockets(prototype, link)
      replaceRoundTripTimes(prototype)
    },
  })
}

function patchSessionsAndStreams(): void {
  const { EventEmitter } = process.getBuiltinModule('node:events')
  const { Socket } = process.getBuiltinModule('node:net')
  // Sessions and streams keep their idle timer under the same key as sockets do.
  const keys = Object.getOwnPropertySymbols(new Socket())
  const timerKey = keys.find(({ description }) => description === 'timeout')!
  const replaceTimeout = (prototype: object) => replaceIdleTimeout(prototype, timerKey)
  patchAtFirstAssignment(EventEmitter.prototype, timerKey, {
    ClientHttp2Session: replaceTimeout,
    ServerHttp2Session: replaceTimeout,
    ClientHttp2Stream: replaceTimeout,
    ServerHttp2Stream(prototype) {
      replaceTimeout(prototype)
      replaceDateHeader(prototype)
      replaceFileResponses(prototype)
    },
  })
}

/** Patches a subclass of `base` when the property `key` is first assigned to one of its instances. */
function patchAtFirstAssignment(base: object, key: symbol, patches: Patches): void {
  const pending = new Map(Object.entries(patches))
  Object.defineProperty(base, key, {
    set(this: object, value: unknown) {
      Object.defineProperty(this, key, {
        value,
        writable: true,
        enumerable: true,
        configurable: true,
      })
      const { name, prototype } = this.constructor
      pending.get(name)?.(prototype)
      pending.delete(name)
    },
  })
}
