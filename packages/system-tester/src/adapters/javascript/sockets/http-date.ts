import type { OutgoingMessage } from 'node:http'
import { override } from './bindings.ts'

/** An object, a list of pairs, or a list in which names and values alternate. */
type HeaderList = Record<string, unknown> | unknown[] | null | undefined

interface InternalMessage extends OutgoingMessage {
  _header: string
  _storeHeader(firstLine: string, headers: HeaderList): void
}

/** `node:http` takes the `Date` header from the real clock. This puts the virtual time in its place. */
export function replaceDateHeader(): void {
  const prototype = process.getBuiltinModule('node:http').OutgoingMessage.prototype
  const { _storeHeader: storeHeader } = prototype as InternalMessage
  override(prototype, {
    _storeHeader(this: InternalMessage, firstLine: string, headers: HeaderList) {
      storeHeader.call(this, firstLine, headers)
      if (!this.sendDate || namesIn(headers).some((name) => /^date$/i.test(String(name)))) return
      this._header = this._header.replace(/(?<=\r\nDate: )[^\r]*/, new Date().toUTCString())
    },
  })
}

function namesIn(headers: HeaderList): unknown[] {
  if (!Array.isArray(headers)) return Object.keys(headers ?? {})
  if (Array.isArray(headers[0])) return headers.map((pair) => (pair as unknown[])[0])
  return headers.filter((_, index) => index % 2 === 0)
}
