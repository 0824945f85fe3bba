/** The features of Redis that a test refuses, by the directives and commands that use them. */

const persistence =
  'persistence is not supported. In a test, Redis keeps its data only in memory, and restarts empty'
const replication = 'replication is not supported. In a test, each Redis is an independent server'
const cluster = 'Redis Cluster is not supported. Use a client for a single server'
const sentinel = 'Redis Sentinel is not supported. Connect to the server itself'
const modules = 'modules are not supported'
const files = 'Redis may not use files in a test'

interface Refusal {
  readonly directives: RegExp
  /** The value that turns the feature off, and is therefore allowed. */
  readonly off?: RegExp
  readonly reason: string
}

const refusals: readonly Refusal[] = [
  { directives: /^save$/, off: /^("")?$/, reason: persistence },
  { directives: /^appendonly$/, off: /^no$/i, reason: persistence },
  { directives: /^(replicaof|slaveof)$/, off: /^no one$/i, reason: replication },
  { directives: /^cluster-enabled$/, off: /^no$/i, reason: cluster },
  { directives: /^sentinel$/, reason: sentinel },
  { directives: /^(loadmodule|enable-module-command)$/, off: /^no$/i, reason: modules },
  { directives: /^io-threads$/, off: /^1$/, reason: 'I/O threads are not supported' },
  {
    directives: /^(port|bind|unixsocket.*|(tls|rdma)-.*)$/,
    reason: 'Redis listens only on the port of its host, and without TLS',
  },
  { directives: /^(dir|logfile|pidfile|aclfile|include)$/, reason: files },
  {
    directives:
      /^(daemonize|supervised|syslog-enabled|oom-score-adj|jemalloc-bg-thread|crash-log-enabled|set-proc-title|watchdog-period|.*[-_]cpulist)$/,
    off: /^(no|0)$/i,
    reason: "Quorate manages the server's process",
  },
  { directives: /^rename-command$/, reason: 'Quorate must know each command by its name' },
]

const refusedCommands: readonly (readonly [RegExp, string])[] = [
  [/^(SAVE|BGSAVE|BGREWRITEAOF|DEBUG (RELOAD|LOADAOF))(?= |$)/, persistence],
  [/^((REPLICAOF|SLAVEOF)(?! NO ONE$)|SYNC|PSYNC|REPLCONF|FAILOVER)(?= |$)/, replication],
  [/^MIGRATE(?= |$)/, 'Redis cannot connect to another server in a test'],
  [/^CLUSTER( \w+|$)/, cluster],
  [/^SENTINEL(?= |$)/, sentinel],
  [/^MODULE LOAD(EX)?(?= |$)/, modules],
  [/^CONFIG REWRITE$/, files],
  [/^SHUTDOWN(?= |$)/, "only a fault may stop Redis. Use 'kill'"],
]

function refusalOf(directive: string): Refusal | undefined {
  return refusals.find(({ directives }) => directives.test(directive.toLowerCase()))
}

/** Whether a directive can at most turn its feature off. */
export function isRestricted(directive: string): boolean {
  return refusalOf(directive) !== undefined
}

/** Why a directive of `redis.conf` may not have this value. */
export function directiveRefusal(name: string, value: string): string | undefined {
  const refusal = refusalOf(name)
  return refusal?.off?.test(value) ? undefined : refusal?.reason
}

/** The name of a command and why it is refused, as in `SAVE, but persistence is not supported`. */
export function commandRefusal(words: readonly string[]): string | undefined {
  const start = words.slice(0, 3).join(' ').toUpperCase()
  for (const [pattern, reason] of refusedCommands) {
    const name = pattern.exec(start)?.[0]
    if (name !== undefined) return `${name}, but ${reason}`
  }
  if (!start.startsWith('CONFIG SET ')) return undefined
  for (let at = 2; at + 1 < words.length; at += 2) {
    const reason = directiveRefusal(words[at]!, words[at + 1]!)
    if (reason !== undefined) return `CONFIG SET ${words[at]}, but ${reason}`
  }
  return undefined
}
