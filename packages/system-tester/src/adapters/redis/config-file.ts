import { isValidSave, persistenceOf } from '../../system-files/redis-persistence.ts'
import type { RedisHost } from '../../system-files/system-file.ts'
import { directiveRefusal, isRestricted } from './refusals.ts'

const defaults = {
  // The library ignores this address. With a wildcard, the server would warn that anyone can connect.
  bind: '127.0.0.1',
  'protected-mode': 'no',
  // The default save points lie beyond the end of a run, so the harness chooses the moments of snapshots instead.
  save: '',
  // That thread would wait on a real clock.
  'jemalloc-bg-thread': 'no',
  'set-proc-title': 'no',
  // The report of a crash signals threads by their real ids.
  'crash-log-enabled': 'no',
  // On ARM, the server would stop because it may not fork to look for that bug.
  'ignore-warnings': 'ARM64-COW-BUG',
}

/** The directives whose value is a list of words. */
const listDirectives =
  /^(user|client-output-buffer-limit|latency-tracking-info-percentiles|oom-score-adj-values|shutdown-on-sig(int|term))$/i

/** What is wrong with a host's `config`, in words that follow `the config of n0`. */
export function configProblem({ config }: RedisHost): string | undefined {
  for (const [name, value] of Object.entries(config)) {
    if (!/^\w[\w.-]*$/.test(name))
      return `has ${JSON.stringify(name)}, which is not the name of a directive`
    const reason = directiveRefusal(name, String(value))
    if (reason !== undefined) return `sets ${name}, but ${reason}`
    if (name.toLowerCase() === 'save' && !isValidSave(String(value)))
      return `sets save to ${JSON.stringify(value)}: give pairs of seconds and changes, such as '60 1000', or '' for no snapshots`
  }
  return undefined
}

/** The text of a host's `redis.conf`. */
export function configFileOf({ port, config }: RedisHost): string {
  // A directive that turns off a refused feature changes nothing, and not every version knows each such directive.
  const effective = Object.entries(config).filter(
    ([name]) => !isRestricted(name) && name.toLowerCase() !== 'save',
  )
  const lines = [...Object.entries({ ...defaults, port }), ...effective].map(([name, value]) => {
    const text = String(value)
    const words = listDirectives.test(name) ? text.trim().split(/\s+/) : [text]
    return `${name} ${words.map(quoted).join(' ')}`
  })
  return `${[...lines, ...linesWithoutForks(config)].join('\n')}\n`
}

function linesWithoutForks(config: RedisHost['config']): string[] {
  const { mode, savePoints } = persistenceOf(config)
  return [
    // A rewrite changes nothing about what the file keeps.
    ...(mode === 'append-only file' ? ['auto-aof-rewrite-percentage 0'] : []),
    // When a save point is due, the fork fails, and persistence.c saves in the foreground.
    'stop-writes-on-bgsave-error no',
    ...(savePoints === undefined ? [] : ['# automatic snapshots']),
    ...(savePoints ?? []).map((point) => `save ${point.replace(/\s+/, ' ')}`),
  ]
}

/** No character of a value can end the value or its line. */
function quoted(value: string): string {
  const escaped = Buffer.from(value)
    .toString('latin1')
    .replace(/[^ -~]|["\\]/g, (byte) => `\\x${byte.charCodeAt(0).toString(16).padStart(2, '0')}`)
  return `"${escaped}"`
}

/** Why a server has ended during its start, from its log. */
export function startErrorIn(log: string): string {
  const text = log.replace(/^\d+:\w .*? [#*] /gm, '').trim()
  const [, directive, reason] = /^>>> '(\S+).*\n(.*)/m.exec(text) ?? []
  if (directive !== undefined) return `rejected the directive ${directive}: ${reason}`
  // The last line often says only that the server gives up.
  const line = /^.*error.*$/im.exec(text)?.[0] ?? text.split('\n').at(-1)
  return `could not start: ${line || 'it printed nothing'}`
}
