/** The features of Redis that a test refuses, by the directives and commands that use them. */

const forks = 'Redis may not fork in a test'
const persistence =
  "a running Redis cannot turn persistence on in a test. Turn it on in the role's config, and leave it on"
const replication = 'replication is not supported. In a test, each Redis is an independent server'
const cluster = 'Redis Cluster is not supported. Use a client for a single server'
const sentinel = 'Redis Sentinel is not supported. Connect to the server itself'
const modules = 'modules are not supported'
const files = 'Redis may use no files in a test except its snapshot and its append-only file'

interface Refusal {
  readonly directives: RegExp
  /** The value that turns the feature off, and is therefore allowed. */
  readonly off?: RegExp
  readonly reason: string
}

const refusals: readonly Refusal[] = [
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

/** Only a role's `config` may set these. */
const refusalsAtRunTime: readonly Refusal[] = [
  { directives: /^save$/, off: /^("")?$/, reason: persistence },
  { directives: /^appendonly$/, off: /^no$/i, reason: persistence },
  { directives: /^auto-aof-rewrite-percentage$/, off: /^0$/, reason: forks },
  { directives: /^dbfilename$/, reason: files },
]

const refusedCommands: readonly (readonly [RegExp, string])[] = [
  [/^BGSAVE(?= |$)/, `${forks}. Use SAVE`],
  [/^BGREWRITEAOF(?= |$)/, forks],
  [/^DEBUG (RELOAD|LOADAOF)(?= |$)/, "only a fault may restart Redis. Use 'shutdown'"],
  [/^((REPLICAOF|SLAVEOF)(?! NO ONE$)|SYNC|PSYNC|REPLCONF|FAILOVER)(?= |$)/, replication],
  [/^MIGRATE(?= |$)/, 'Redis cannot connect to another server in a test'],
  [/^CLUSTER( \w+|$)/, cluster],
  [/^SENTINEL(?= |$)/, sentinel],
  [/^MODULE LOAD(EX)?(?= |$)/, modules],
  [/^CONFIG REWRITE$/, files],
  [/^SHUTDOWN(?= |$)/, "only a fault may stop Redis. Use 'kill' or 'shutdown'"],
]

function refusalOf(directive: string, among = refusals): Refusal | undefined {
  return among.find(({ directives }) => directives.test(directive.toLowerCase()))
}

/** Whether a directive can at most turn its feature off. */
export function isRestricted(directive: string): boolean {
  return refusalOf(directive) !== undefined
}

/** Why a directive of `redis.conf` may not have this value. */
export function directiveRefusal(
  name: string,
  value: string,
  among = refusals,
): string | undefined {
  const refusal = refusalOf(name, among)
  return refusal?.off?.test(value) ? undefined : refusal?.reason
}

/**
 * The name of a command and why it is refused, as in `BGREWRITEAOF, but Redis may not fork in a test`.
 * @param hasValue whether a directive already has this value, so that setting it changes nothing
 */
export function commandRefusal(
  words: readonly string[],
  hasValue: (directive: string, value: string) => boolean = () => false,
): string | undefined {
  const start = words.slice(0, 3).join(' ').toUpperCase()
  for (const [pattern, reason] of refusedCommands) {
    const name = pattern.exec(start)?.[0]
    if (name !== undefined) return `${name}, but ${reason}`
  }
  if (!start.startsWith('CONFIG SET ')) return undefined
  for (let at = 2; at + 1 < words.length; at += 2) {
    if (hasValue(words[at]!, words[at + 1]!)) continue
    const reason = directiveRefusal(words[at]!, words[at + 1]!, [...refusals, ...refusalsAtRunTime])
    if (reason !== undefined) return `CONFIG SET ${words[at]}, but ${reason}`
  }
  return undefined
}
