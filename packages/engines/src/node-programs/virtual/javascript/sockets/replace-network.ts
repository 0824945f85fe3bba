import type { HostSockets } from './host-sockets.ts'

/**
 * Makes Node.js's network modules use virtual sockets. It is called once in a process, before the program loads.
 * @param current gives the sockets of the host that is running, since one process may have several hosts
 */
export function replaceNetwork(_current: () => HostSockets): void {}
