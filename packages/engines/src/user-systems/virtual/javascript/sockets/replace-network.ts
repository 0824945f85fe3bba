import { isLoaded } from './bindings.ts'
import { replaceHostNames } from './host-names.ts'
import type { HostSockets } from './host-sockets.ts'
import { trackHttpConnections } from './http-connections.ts'
import { replaceDateHeader } from './http-date.ts'
import { replaceIdleTimeouts } from './idle-timeouts.ts'
import { replaceTcpHandles } from './tcp-handle.ts'
import { routeTlsThroughSockets } from './tls-stream.ts'
import { reportUnsupported } from './unsupported.ts'

/**
 * Makes Node.js's network modules use virtual sockets. It is called once in a process, before the program loads.
 * @param current gives the sockets of the host that is running, since one process may have several hosts
 */
export function replaceNetwork(current: () => HostSockets): void {
  let hasReplacedDateHeader = false
  const socketOf = replaceTcpHandles(current, (server) => {
    trackHttpConnections(server)
    if (hasReplacedDateHeader || !(isLoaded('http') || isLoaded('https'))) return
    hasReplacedDateHeader = true
    replaceDateHeader()
  })
  routeTlsThroughSockets(socketOf)
  replaceIdleTimeouts()
  replaceHostNames(current)
  reportUnsupported(current)
  // undici closes the connection of an unread response when that is collected, which no seed decides.
  FinalizationRegistry.prototype.register = () => {}
}
