import { isLoaded } from '../module-loading.ts'
import { replaceHostNames } from './host-names.ts'
import type { HostSockets } from './host-sockets.ts'
import { trackHttpConnections } from './http-connections.ts'
import { replaceDateHeader } from './http-date.ts'
import { replaceHttp2 } from './http2/replace-http2.ts'
import { replaceIdleTimeouts } from './idle-timeouts.ts'
import { replaceTcpHandles } from './tcp-handle.ts'
import { routeTlsThroughSockets } from './tls-stream.ts'
import { reportUnsupported } from './unsupported.ts'

/** Makes Node.js's network modules use virtual sockets. It is called before the program loads. */
export function replaceNetwork(sockets: HostSockets): void {
  let hasReplacedDateHeader = false
  const socketOf = replaceTcpHandles(sockets, (server) => {
    trackHttpConnections(server)
    if (hasReplacedDateHeader || !(isLoaded('http') || isLoaded('https'))) return
    hasReplacedDateHeader = true
    replaceDateHeader()
  })
  routeTlsThroughSockets(socketOf)
  replaceIdleTimeouts()
  replaceHttp2(sockets.link)
  replaceHostNames(sockets)
  reportUnsupported(sockets)
  // undici closes the connection of an unread response when that is collected, which no seed decides.
  FinalizationRegistry.prototype.register = () => {}
}
