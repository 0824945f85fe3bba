import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { configurationOf } from './configuration.ts'
import { currentName, etcdFlags, type Given } from './flag-table.ts'
import { durationMs } from './go-values.ts'
import { parseCommandLine, Settings } from './settings.ts'

function configure(line: string | readonly string[], environment: NodeJS.ProcessEnv = {}) {
  const words = typeof line === 'string' ? line.split(' ').filter(Boolean) : line
  return configurationOf(new Settings(parseCommandLine(words) as Given[], environment))
}

function fileWith(yaml: string): string {
  const path = join(temporaryFolder(), 'etcd.yaml')
  writeFileSync(path, yaml)
  return path
}

test('the table has every flag in the help of etcd 3.6.18', () => {
  const path = new URL('testing/etcd-3.6-flags.txt', import.meta.url)
  const flags = readFileSync(path, 'utf8').trimEnd().split('\n')
  expect(flags.length).toBeGreaterThan(50)
  expect(flags.filter((flag) => !etcdFlags.has(currentName(flag)))).toEqual([])
})

test('the setting for the unanimous first election is accepted, and changes nothing', () => {
  for (const { options } of [
    configure('--unanimous-first-election'),
    configure('--unanimous-first-election=false'),
    configure('', { ETCD_UNANIMOUS_FIRST_ELECTION: 'true' }),
    configure(['--config-file', fileWith('unanimous-first-election: true')]),
  ])
    expect(options).toEqual(configure('').options)
})

test('a flag, a variable or the configuration file can say that the peers need no TLS', () => {
  const configurations = [
    configure(''),
    configure('--insecure'),
    configure('', { ETCD_INSECURE: 'true' }),
    configure(['--config-file', fileWith('insecure: yes')]),
  ]
  expect(configurations.map(({ options }) => options.insecure)).toEqual([false, true, true, true])
})

test("the flag with which Kubernetes' envtest turns fsync off is accepted and ignored", () => {
  const { options, remarks } = configure('--unsafe-no-fsync=true')
  expect(options).toEqual(configure('').options)
  expect(remarks).toMatchObject([{ message: expect.stringMatching(/no effect: .* is synced/) }])
})

test.each([
  ['', {}],
  ['--experimental-initial-corrupt-check', { atStart: true }],
  ['--feature-gates=LeaseCheckpoint=true,InitialCorruptCheck=false', { atStart: false }],
  [
    '--feature-gates=InitialCorruptCheck=false --feature-gates=CompactHashCheck=true',
    { atStart: false, afterCompactionMs: 60_000 },
  ],
  [
    '--feature-gates=InitialCorruptCheck=true --feature-gates=InitialCorruptCheck=false --feature-gates=InitialCorruptCheck=true',
    { atStart: true },
  ],
  ['--corrupt-check-time=5m', { intervalMs: 300_000 }],
  ['--experimental-corrupt-check-time=0s', { intervalMs: 0 }],
  ['--compact-hash-check-time=5s', {}],
  ['--experimental-compact-hash-check-enabled', { afterCompactionMs: 60_000 }],
  [
    '--feature-gates=CompactHashCheck=true --compact-hash-check-time=5s',
    { afterCompactionMs: 5_000 },
  ],
])('the corruption checks of "%s"', (line, checks) => {
  expect(configure(line).options.corruptionChecks).toEqual(checks)
})

test.each([
  ['--compact-hash-check-time=0s', 'must be above 0'],
  ['--feature-gates=InitialCorruptCheck=yes', 'write InitialCorruptCheck=true or'],
  ['--feature-gates=InitialCorruptCheck=true --experimental-initial-corrupt-check', 'both set'],
])('as in etcd, %s is refused', (line, message) => {
  expect(() => configure(line)).toThrow(message)
})

test("the defaults are etcd's", () => {
  expect(configure('')).toMatchObject({
    options: {
      directory: 'default.etcd',
      parameters: { heartbeatMs: 100, electionTimeoutMs: 1_000, snapshotEntries: 10_000 },
      retention: undefined,
      allowedHosts: ['localhost'],
      etcd: {
        clientUrls: ['http://localhost:2379'],
        clientListeners: [{ host: '127.0.0.1', port: 2379, isSecure: false }],
        peerListeners: [{ host: '127.0.0.1', port: 2380 }],
      },
    },
    initial: { name: 'default', state: 'new', token: 'etcd-cluster' },
    log: { level: 'info', outputs: [2] },
    remarks: [],
  })
})

test("flags have Go's syntax, and variables fill in the rest", () => {
  const { options, remarks } = configure(
    '-name x --name=-a=b --force-new-cluster=F --pre-vote -snapshot-count 5 --election-timeout=700',
    {
      ETCD_QUOTA_BACKEND_BYTES: '1000',
      ETCD_WAL_DIR: '',
      ETCD_VERSION: '3.6',
      ETCD_ROOT_PASSWORD: 'secret',
    },
  )
  expect(options).toMatchObject({
    directory: '-a=b.etcd',
    quotaBytes: 1_000,
    parameters: { snapshotEntries: 5, electionTimeoutMs: 700, electionSpreadMs: 700 },
  })
  expect(remarks.map(({ message }) => message)).toEqual([
    'ETCD_ROOT_PASSWORD is not a variable of etcd 3.6, and is ignored',
    expect.stringMatching(/^--pre-vote has no effect: /),
  ])
  expect(() => configure('--name a', { ETCD_NAME: 'a' })).toThrow(
    'both --name and ETCD_NAME are set',
  )
  expect(() => configure('', { ETCD_ENABLE_V2: 'true' })).toThrow(
    /^ETCD_ENABLE_V2 .* not supported/,
  )
})

test('the limits on clients reach the node', () => {
  const line =
    '--max-request-bytes=5000000 --experimental-watch-progress-notify-interval=1m30s --host-whitelist=a,b'
  expect(configure(line).options).toMatchObject({
    maxRequestBytes: 5_000_000,
    watchProgressNotifyIntervalMs: 90_000,
    allowedHosts: ['a', 'b'],
  })
})

test("without a list of hosts, HTTP clients may use the names in the member's client URLs", () => {
  const line = '--listen-client-urls=http://Own:1 --advertise-client-urls=http://store.example:1'
  expect(configure(line).options.allowedHosts).toEqual(['store.example', 'own'])
})

test('a configuration file replaces flags and variables', () => {
  const path = fileWith(`name: 1e3
wal-dir:
discovery: null
strict-reconfig-check: no
enable-grpc-gateway: yes
proxy: 'off'
auto-compaction-retention: "1"
grpc-keepalive-timeout: 20000000000
log-outputs: [stdout, default, stderr]
client-transport-security:
  cert-file:
  auto-tls: false
peer-transport-security:
  client-cert-auth: no
  allowed-cn:
cipher-suites: [TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256]
tls-min-version: 'TLS1.2'
tls-max-version: 'TLS1.3'`)
  const { options, log } = configure('--name=b', {
    ETCD_CONFIG_FILE: path,
    ETCD_DATA_DIR: 'c',
  })
  expect(options).toMatchObject({ directory: '1e3.etcd', retention: { ageMs: 3_600_000 } })
  expect(log.outputs).toEqual([1, 2])
})

test.each([
  [
    'peer-transport-security: {auto-tls: true}',
    /^peer-transport-security.auto-tls in .* not supported/,
  ],
  ['nmae: a', /^nmae in .* is not a setting of etcd 3.6: correct or remove it/],
  ['client-transport-securty:', /^client-transport-securty in .* is not a setting/],
  [
    'client-transport-security: {client-cert-aut: true}',
    /^client-transport-security.client-cert-aut in .* is not a setting/,
  ],
  [
    'peer-transport-security: {client-cert-auth: true}',
    /^peer-transport-security.client-cert-auth in .* would have no effect/,
  ],
  ['peer-transport-security: on', /must consist of lines such as/],
  ['name: {a: b}', /must be one value or a list/],
  ['name: a\nname: b', /is not YAML: Map keys must be unique at line 2, column 1$/],
])('the file %j is refused', (yaml, message) => {
  expect(() => configure(['--config-file', fileWith(yaml)])).toThrow(message)
})

test.each([
  ['--auto-compaction-retention=1h30m', { ageMs: 5_400_000 }],
  ['--auto-compaction-mode=revision --auto-compaction-retention=1000', { revisions: 1_000 }],
  ['--auto-compaction-mode=revision --auto-compaction-retention=0', undefined],
])('%s keeps %j', (line, retention) => {
  expect(configure(line).options.retention).toEqual(retention)
})

test.each([
  ['--listen-client-urls=http://0.0.0.0:1', /^http:..0.0.0.0:1 has no TLS: .* can use the store/],
  ['--listen-peer-urls=http://10.0.0.1:1', /can join the cluster/],
  ['--cipher-suites=TLS_AES_128_GCM_SHA256', /^--cipher-suites has no effect/],
  ['--quota-backend-bytes=1000000000000', /max-old-space-size=2861023$/],
])('%s is accepted with a warning', (line, message) => {
  expect(configure(line).remarks).toEqual([
    { level: 'warn', message: expect.stringMatching(message) },
  ])
})

test.each(['--auth-token=jwt,priv-key=a.pem', '--bcrypt-cost=14'])(
  '%s is ignored, since it leaves nothing open',
  (flag) => {
    expect(configure(flag).remarks).toMatchObject([{ level: 'info' }])
  },
)

test('client certificates are refused if only the URL for metrics has TLS', () => {
  expect(() => configure('--client-cert-auth --listen-metrics-urls=https://127.0.0.1:1')).toThrow(
    'no URL for clients begins with https',
  )
})

test('a security setting beside a configuration file that lacks it is refused', () => {
  const file = ['--config-file', fileWith('name: a')]
  expect(() => configure([...file, '--client-cert-auth'])).toThrow(/^--client-cert-auth would have/)
  expect(() => configure(file, { ETCD_PEER_CERT_FILE: 'a.pem' })).toThrow(/^ETCD_PEER_CERT_FILE/)
  expect(configure([...file, '--client-cert-auth=0']).initial.name).toBe('a')
})

test.each([
  '--cert-file=a.pem',
  '--key-file=a.pem',
  '--trusted-ca-file=a.pem',
  '--client-cert-auth',
  '--client-cert-allowed-cn=a',
  '--client-cert-allowed-hostname=a',
  '--peer-cert-file=a.pem',
  '--peer-key-file=a.pem',
  '--peer-trusted-ca-file=a.pem',
  '--peer-client-cert-auth',
  '--peer-cert-allowed-cn=a',
  '--peer-cert-allowed-hostname=a',
  '--tls-min-version=TLS1.3',
  '--tls-max-version=TLS1.2',
])('without an https URL, %s is refused, even with --insecure', (flag) => {
  expect(() => configure([flag, '--insecure'])).toThrow(
    new RegExp(`^${flag.split('=')[0]} would have no effect, because no URL .*begins with https`),
  )
})

test.each([
  ['--auth-token=jwt,priv-key=a.pem,ttl=10m', /not supported: .*24 hours/],
  ['--force-new-cluster', /not supported: .*quorate recover/],
  [
    '--experimental-enable-distributed-tracing',
    /^--experimental-enable-distributed-tracing .* not supported/,
  ],
  ['--max-request-bytes 33554432', /must be 1 to 10485760/],
  ['--max-txn-ops 1000', /at most 128/],
  ['--nmae a', /--nmae is not a flag/],
  ['--name', /--name needs a value/],
  ['--client-cert-auth true', /write --FLAG=true/],
  ['grpc-proxy start', /'etcd grpc-proxy' is not supported/],
  ['--heartbeat-interval 100ms', /write a whole number/],
  ['--heartbeat-interval 300', /at least 5 heartbeat intervals/],
  ['--watch-progress-notify-interval 5', /write a duration/],
  ['--auto-compaction-mode revision --auto-compaction-retention 1h', /revisions$/],
  ['--listen-client-urls 127.0.0.1:1', /write http:..HOST:PORT/],
  ['--listen-client-urls unix://etcd:0', /Unix sockets/],
  ['--listen-client-urls https://127.0.0.1:1', /--cert-file is missing/],
  [
    '--listen-peer-urls https://127.0.0.1:1 --peer-cert-file a',
    /--peer-trusted-ca-file is missing/,
  ],
  ['--listen-metrics-urls http://127.0.0.1:2379', /127.0.0.1:2379 twice/],
  ['--initial-cluster a=https://h:1', /mix http and https/],
  ['--initial-cluster a=http://h:1,a=http://h:2', /one peer URL/],
  ['--initial-cluster http://h:1', /write NAME=URL/],
  ['--initial-cluster-state old', /one of new, existing/],
  ['--config-file /nonexistent', /cannot read/],
])('%s is refused', (line, message) => {
  expect(() => configure(line)).toThrow(message)
})

test('a duration is the sum of its parts', () => {
  fc.assert(
    fc.property(fc.nat(999), fc.nat(999), fc.nat(999), (hours, seconds, ms) => {
      expect(durationMs(`${hours}h${seconds}.5s${ms}ms`)).toBe(
        hours * 3_600_000 + seconds * 1_000 + 500 + ms,
      )
    }),
  )
  for (const text of ['', '5', 's', '-1s', '1s ', '1d', '1s2'])
    expect(durationMs(text)).toBeUndefined()
})

test('any value of any flag is accepted, or refused as a usage error', () => {
  const flag = fc.constantFrom(
    ...[...etcdFlags]
      .filter(([name, { kind }]) => kind === 'honoured' && !name.endsWith('-file'))
      .map(([name]) => name),
  )
  const value = fc.oneof(
    fc.string(),
    fc.bigInt(-9n, 10n ** 20n).map(String),
    fc.constantFrom('0', 'true', '1ns', ',', '=', 'http://[::1]:1', 'a=http://h:1,=http://h:2'),
  )
  fc.assert(
    fc.property(fc.array(fc.tuple(flag, value), { maxLength: 3 }), (flags) => {
      try {
        configure(flags.map(([name, text]) => `--${name}=${text}`))
      } catch (error) {
        expect(['UsageError', 'NodeOptionsError']).toContain((error as Error).name)
      }
    }),
    { numRuns: 500 },
  )
})
