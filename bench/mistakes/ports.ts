import type { HostContext } from 'quorate/system'

/** The port of the role's first host. */
export function portOf(role: string, { servers }: HostContext): number {
  return servers.find((server) => server.role === role)!.port
}

/** The variables of a server that uses the role `redis`. */
export function envWithRedis(host: HostContext) {
  return { PORT: host.port, REDIS_PORT: portOf('redis', host) }
}
