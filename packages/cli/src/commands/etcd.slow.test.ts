import { execFileSync } from 'node:child_process'
import {
  cpSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { get } from 'node:https'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { describe, expect, test } from 'vitest'
import { quorateIn } from '../testing/command.ts'
import { EtcdMembers, lacksEtcdctl, type Name, untilReady } from '../testing/etcd-members.ts'

const eventually = { timeout: 60_000, interval: 100 }

/** Each member as `NAME CLIENT-URLS IS-LEARNER`, as one member sees them. */
async function listAt(members: EtcdMembers, name: Name): Promise<string[]> {
  const lines = (await members.etcdctl(name, 'member', 'list')).trim().split('\n')
  return lines
    .map((line) => line.split(', '))
    .map(([, , name, , clientUrls, isLearner]) => `${name} ${clientUrls} ${isLearner}`)
    .sort()
}

function voters(members: EtcdMembers, ...names: readonly Name[]): string[] {
  return names.map((name) => `${name} ${members.url(name, 'client')} false`)
}

async function idOf(members: EtcdMembers, name: Name): Promise<string> {
  const list = await members.etcdctl(name, 'member', 'list')
  return new RegExp(`^(\\w+), started, ${name},`, 'm').exec(list)?.[1] ?? ''
}

/** Adds a member, and starts it with the variables that etcdctl prints. */
async function add(members: EtcdMembers, name: Name, ...flags: readonly string[]): Promise<void> {
  const peerUrls = `--peer-urls=${members.url(name, 'peer')}`
  const printed = await members.etcdctl('a', 'member', 'add', name, peerUrls, ...flags)
  const variables = Array.from(printed.matchAll(/^(ETCD_\w+)="(.*)"$/gm), (match) => match.slice(1))
  await untilReady(members.launch(name, members.listening(name), Object.fromEntries(variables)))
}

async function metricsAt(members: EtcdMembers, name: Name): Promise<string> {
  return await (await fetch(`${members.url(name, 'metrics')}/metrics`)).text()
}

function testMembers(tool: 'etcdctl' | 'substitute'): void {
  test('a cluster grows from 1 to 3 with what etcdctl prints, and members are replaced', async () => {
    const members = await EtcdMembers.prepare(tool)
    const expectVoters = (at: Name) =>
      expect.poll(() => listAt(members, at), eventually).toEqual(voters(members, 'a', 'b', 'c'))
    await members.start('a', '--initial-cluster-token=not-printed-by-etcdctl')
    await members.etcdctl('a', 'put', 'greeting', 'hello')
    const existing = [members.initialCluster('a', 'b'), '--initial-cluster-state=existing']
    await expect(members.start('b', ...existing)).rejects.toThrow(
      /code 2.*'etcdctl member add' first/s,
    )
    await add(members, 'b')
    await add(members, 'c', '--learner')
    expect(await listAt(members, 'c')).toContain(`c ${members.url('c', 'client')} true`)
    await members.etcdctl('a', 'member', 'promote', await idOf(members, 'c'))
    await expectVoters('b')

    await members.etcdctl('a', 'member', 'remove', await idOf(members, 'c'))
    await members.stop('c')
    rmSync(join(members.folder, 'c.etcd'), { recursive: true })
    await add(members, 'c')
    await expectVoters('a')

    // A member with a damaged file rejoins under a new id, and keeps its name.
    const oldId = await idOf(members, 'b')
    await members.stop('b')
    writeFileSync(join(members.folder, 'b.etcd/member'), 'damaged')
    await members.start('b', ...existing)
    await expectVoters('c')
    expect(await idOf(members, 'b')).not.toBe(oldId)
    expect(await metricsAt(members, 'b')).toContain('\nquorate_damaged_files_total 1\n')

    // As in etcd, a restart needs no --initial flags.
    await members.stop('a')
    await members.start('a')
    expect(await members.etcdctl('a', 'get', 'greeting')).toBe('greeting\nhello\n')
    await expectVoters('a')
  })

  test('initial members agree in any order, and those that lose files come back', {
    tags: 'long',
  }, async () => {
    const members = await EtcdMembers.prepare(tool)
    await Promise.all([
      members.start('a', members.initialCluster('c', 'a', 'b')),
      members.start('b', members.initialCluster('b', 'c', 'a')),
      members.start('c', members.initialCluster('a', 'b', 'c')),
    ])
    await members.etcdctl('a', 'put', 'greeting', 'hello')
    await members.stop('c')
    const filter = (file: string) => !/\/lock[^/]*$/.test(file)
    cpSync(join(members.folder, 'c.etcd'), join(members.folder, 'copy'), {
      recursive: true,
      filter,
    })
    await members.start('c')
    const copy = members.launch('d', ['--name=c', '--data-dir=copy', ...members.listening('d')])
    await expect(untilReady(copy)).rejects.toThrow(/code 2.*which already runs at/s)

    await members.stop('c')
    rmSync(join(members.folder, 'c.etcd/log'))
    await members.start('c')
    await expect
      .poll(() => listAt(members, 'a'), eventually)
      .toEqual(voters(members, 'a', 'b', 'c'))

    await members.stop('b')
    rmSync(join(members.folder, 'b.etcd'), { recursive: true })
    const all = members.initialCluster('a', 'b', 'c')
    await expect(members.start('b', all)).rejects.toThrow(
      /code 2.*--initial-cluster-state existing/s,
    )
    await members.start('b', all, '--initial-cluster-state=existing')
    expect(await members.etcdctl('b', 'get', 'greeting')).toBe('greeting\nhello\n')
    await expect
      .poll(() => listAt(members, 'a'), eventually)
      .toEqual(voters(members, 'a', 'b', 'c'))
  })

  test('restored and recovered directories start under their names', async () => {
    const members = await EtcdMembers.prepare(tool)
    const run = async (...words: string[]) =>
      expect(await quorateIn(members.folder, ...words)).toMatchObject({ exitCode: 0 })
    await members.start('d')
    await members.etcdctl('d', 'put', 'greeting', 'hello')
    await members.etcdctl('d', 'snapshot', 'save', 'backup.db')
    await members.stop('d')
    const all = members.initialCluster('c', 'b', 'a')
    const restore = (...flags: string[]) => run('restore', 'backup.db', ...flags)
    await restore('--data-dir=d2')
    await expect(members.start('a', all, '--data-dir=d2')).rejects.toThrow(
      /code 2: .*d2 was restored as the only member.*prints the --bump-revision/,
    )
    await members.start('d', '--data-dir=d2')
    expect(await members.etcdctl('d', 'get', 'greeting')).toBe('greeting\nhello\n')
    expect(readdirSync(join(members.folder, 'd2'))).not.toContain('single-member')
    await members.stop('d')

    const bump = '--bump-revision=1000'
    await restore('--data=a.etcd', '--nodes=5', '--id=4', bump)
    await restore('--data-dir=b.etcd', bump)
    await restore('--data-dir=c.etcd', '--name=c', all, bump)
    await Promise.all([members.start('a', all), members.start('b', all), members.start('c')])
    expect(await members.etcdctl('c', 'get', 'greeting')).toBe('greeting\nhello\n')
    await expect
      .poll(() => listAt(members, 'c'), eventually)
      .toEqual(voters(members, 'a', 'b', 'c'))

    for (const name of ['a', 'b', 'c'] as const) await members.stop(name, 'SIGKILL')
    await run('recover', 'b.etcd', '--data=recovered')
    await members.start('b', all, '--data-dir=recovered')
    expect(await members.etcdctl('b', 'get', 'greeting')).toBe('greeting\nhello\n')
    expect(await listAt(members, 'b')).toEqual(voters(members, 'b'))
    expect(await members.stop('b')).toContain('so this node serves without')
  })

  test("kubeadm's command line works, with different CAs for peers and clients", async () => {
    const members = await EtcdMembers.prepare(tool)
    for (const folder of ['clients', 'peers'])
      await quorateIn(members.folder, 'certificates', folder)
    const peer = (name: Name) => members.url(name, 'peer', 'https')
    const client = (name: Name) => members.url(name, 'client', 'https')
    const kubeadm = (name: Name, listenClientUrls: string) =>
      `--advertise-client-urls=${client(name)} --cert-file=clients/node.pem --client-cert-auth=true
      --data-dir=${name} --feature-gates=InitialCorruptCheck=true --initial-advertise-peer-urls=${peer(name)}
      --initial-cluster=a=${peer('a')},b=${peer('b')} --key-file=clients/node-key.pem
      --listen-client-urls=${listenClientUrls} --listen-metrics-urls=${members.url(name, 'metrics')}
      --listen-peer-urls=${peer(name)} --name=${name} --peer-cert-file=peers/node.pem
      --peer-client-cert-auth=true --peer-key-file=peers/node-key.pem --peer-trusted-ca-file=peers/ca.pem
      --snapshot-count=10000 --trusted-ca-file=clients/ca.pem --watch-progress-notify-interval=5s`.split(
        /\s+/,
      )
    const stricter = [
      '--peer-cert-allowed-cn=node',
      '--cipher-suites=TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256',
      '--tls-max-version=TLS1.2',
      `--listen-peer-urls=${peer('d')},${peer('b')}`,
    ]
    const urls = `${client('c')},${client('a')},${members.url('d', 'client')}`
    await Promise.all([
      untilReady(members.launch('a', kubeadm('a', urls))),
      untilReady(members.launch('b', [...kubeadm('b', client('b')), ...stricter])),
    ])
    const as = (folder: string, name: Name) => [
      `--endpoints=${client(name)}`,
      '--cacert=clients/ca.pem',
      `--cert=${folder}/client.pem`,
      `--key=${folder}/client-key.pem`,
    ]
    await members.etcdctl('d', 'put', 'greeting', 'hello')
    for (const name of ['a', 'b', 'c'] as const)
      expect(await members.etcdctl(name, ...as('clients', name), 'get', 'greeting')).toContain(
        'hello',
      )
    await expect
      .poll(() => listAt(members, 'd'), eventually)
      .toEqual([`a ${client('a')} false`, `b ${client('b')} false`])
    const foreign = await quorateIn(
      members.folder,
      'get',
      'greeting',
      '--timeout=5s',
      ...as('peers', 'a').map((flag) => flag.replace('cacert', 'ca')),
    )
    expect(foreign).toMatchObject({ stdout: '', stderr: expect.stringMatching(/certificate|TLS/) })

    const statusOf = async (path: string) =>
      (await fetch(members.url('a', 'metrics') + path)).status
    const paths = ['/livez', '/readyz', '/health', '/metrics', '/kv/greeting']
    expect(await Promise.all(paths.map(statusOf))).toEqual([200, 200, 200, 200, 400])
  })

  test('a certificate must have an allowed name, and names a user only with --client-cert-auth', async () => {
    const members = await EtcdMembers.prepare(tool)
    await quorateIn(members.folder, 'certificates', 'tls')
    const secure = members.url('b', 'client', 'https')
    const flags =
      `--listen-client-urls=${members.url('a', 'client')},${secure} --trusted-ca-file=tls/ca.pem
      --cert-file=tls/node.pem --key-file=tls/node-key.pem --client-cert-allowed-hostname=localhost --insecure`.split(
        /\s+/,
      )
    const statusAs = (name: string) => {
      const [ca, cert, key] = ['ca', name, `${name}-key`].map((file) =>
        readFileSync(join(members.folder, `tls/${file}.pem`)),
      )
      return new Promise((resolve) =>
        get(`${secure}/kv/missing`, { ca, cert, key, agent: false }, (response) =>
          resolve(response.resume().statusCode),
        ).on('error', () => resolve('closed')),
      )
    }
    await members.start('a', ...flags)
    expect([await statusAs('node'), await statusAs('client')]).toEqual([404, 'closed'])
    for (const user of ['root', 'node']) {
      await members.etcdctl('a', 'user', 'add', `${user}:secret`)
      await members.etcdctl('a', 'user', 'grant-role', user, 'root')
    }
    await members.etcdctl('a', 'auth', 'enable')
    expect(await statusAs('node')).toBe(401)
    await members.stop('a')
    await members.start('a', ...flags, '--client-cert-auth')
    expect(await statusAs('node')).toBe(404)
  })

  test("the metrics of etcd's dashboard and alerts have its types, and move", async () => {
    const members = await EtcdMembers.prepare(tool)
    const all = members.initialCluster('a', 'b')
    await Promise.all([members.start('a', all), members.start('b', all)])
    const sum = (page: string, series: string) =>
      page
        .split('\n')
        .filter((line) => line.startsWith(series))
        .reduce((total, line) => total + Number(line.split(' ').at(-1)), 0)
    const before = await metricsAt(members, 'a')
    for (const [type, names] of Object.entries(monitored))
      for (const name of names) expect(before).toContain(`# TYPE ${name} ${type}\n`)
    const expectGrowth = (series: string, by: number) =>
      expect
        .poll(
          async () => sum(await metricsAt(members, 'a'), series) - sum(before, series),
          eventually,
        )
        .toBeGreaterThanOrEqual(by)

    await members.etcdctl('a', 'put', 'large', 'x'.repeat(50_000))
    await members.etcdctl('b', 'put', 'large', 'y'.repeat(50_000))
    await members.etcdctl('a', 'get', 'large')
    const peer = await idOf(members, 'b')
    await expectGrowth('grpc_server_started_total{grpc_method="Put"', 1)
    await expectGrowth('etcd_server_proposals_committed_total', 2)
    await expectGrowth('etcd_disk_wal_fsync_duration_seconds_count', 2)
    await expectGrowth('etcd_network_client_grpc_received_bytes_total', 50_000)
    await expectGrowth('etcd_network_client_grpc_sent_bytes_total', 50_000)
    await expectGrowth(`etcd_network_peer_sent_bytes_total{To="${peer}"}`, 50_000)
    await expectGrowth(`etcd_network_peer_received_bytes_total{From="${peer}"}`, 50_000)
    await expectGrowth(`etcd_network_peer_round_trip_time_seconds_count{To="${peer}"}`, 1)

    await members.stop('b', 'SIGKILL')
    const put = fetch(`${members.url('a', 'client')}/kv/lost`, { method: 'PUT', body: '' })
    // This gauge has no baseline, since a proposal of the member itself may be pending at startup.
    const pending = async () => sum(await metricsAt(members, 'a'), 'etcd_server_proposals_pending')
    await expect.poll(pending, eventually).toBeGreaterThanOrEqual(1)
    await expectGrowth(`etcd_network_peer_sent_failures_total{To="${peer}"}`, 2)
    await put
    await expectGrowth('etcd_server_proposals_failed_total', 1)
  })
}

describe('members', () => testMembers('substitute'))

describe.skipIf(lacksEtcdctl)('members (needs etcdctl)', { tags: 'long' }, () =>
  testMembers('etcdctl'),
)

/** All that contrib/mixin of etcd queries, but for the commits of bbolt. */
const monitored = {
  gauge: [
    'etcd_server_has_leader',
    'etcd_server_proposals_pending',
    'etcd_server_proposals_committed_total',
    'etcd_server_proposals_applied_total',
    'etcd_server_quota_backend_bytes',
    'etcd_mvcc_db_total_size_in_bytes',
    'etcd_mvcc_db_total_size_in_use_in_bytes',
    'process_resident_memory_bytes',
  ],
  counter: [
    'etcd_server_leader_changes_seen_total',
    'etcd_server_proposals_failed_total',
    'etcd_network_client_grpc_received_bytes_total',
    'etcd_network_client_grpc_sent_bytes_total',
    'etcd_network_peer_received_bytes_total',
    'etcd_network_peer_sent_bytes_total',
    'etcd_network_peer_sent_failures_total',
    'grpc_server_started_total',
    'grpc_server_handled_total',
  ],
  histogram: [
    'etcd_disk_wal_fsync_duration_seconds',
    'etcd_network_peer_round_trip_time_seconds',
    'grpc_server_handling_seconds',
  ],
}

test('a data directory of etcd is refused, and stays as it is', async () => {
  const members = await EtcdMembers.prepare()
  const directory = join(members.folder, 'a.etcd')
  mkdirSync(join(directory, 'member/snap'), { recursive: true })
  writeFileSync(join(directory, 'member/snap/db'), 'bbolt')
  const { exitCode, stderr } = await members.launch('a', ['-name', 'a', ...members.listening('a')])
    .result
  expect(exitCode).toBe(2)
  expect(stderr).toMatch(/^quorate: a.etcd holds etcd's own files.*'quorate restore FILE.*\n$/)
  expect(readdirSync(directory, { recursive: true, encoding: 'utf8' }).sort()).toEqual([
    'member',
    'member/snap',
    'member/snap/db',
  ])
})

test('a member without its file member does not found a new cluster, but can be recovered', async () => {
  const members = await EtcdMembers.prepare()
  const key = `${members.url('a', 'client')}/kv/greeting`
  await members.start('a')
  await fetch(key, { method: 'PUT', body: 'hello' })
  await members.stop('a')
  rmSync(join(members.folder, 'a.etcd/member'))
  await expect(members.start('a')).rejects.toThrow(
    /code 2.*member is missing.*'quorate recover a.etcd'/s,
  )
  await quorateIn(members.folder, 'recover', 'a.etcd', '--data=recovered')
  await members.start('a', '--data-dir=recovered')
  expect(await (await fetch(key)).text()).toBe('hello')
})

test('a configuration file sets the log, and replaces the flags', async () => {
  const members = await EtcdMembers.prepare()
  const settings = members.listening('a').map((flag) => flag.slice(2).replace('=', ': '))
  writeFileSync(
    join(members.folder, 'etcd.yaml'),
    [...settings, 'log-outputs: [stderr, etcd.log]'].join('\n'),
  )
  await untilReady(members.launch('a', ['--name=other', '--config-file', 'etcd.yaml']))
  const stderr = await members.stop('a')
  expect(readFileSync(join(members.folder, 'etcd.log'), 'utf8')).toBe(stderr)
  expect(stderr).toMatch(/^{"level":"warn","ts":"[^"]+","msg":"the settings are those of etcd.yaml/)
  expect(readdirSync(members.folder)).toContain('default.etcd')
})

test('quorate-etcd answers through a link named etcd', () => {
  const link = join(temporaryFolder(), 'etcd')
  symlinkSync(fileURLToPath(new URL('../../bin/quorate-etcd.js', import.meta.url)), link)
  expect(execFileSync(process.execPath, [link, '--version'], { encoding: 'utf8' })).toMatch(
    /^etcd Version: 3\.\d+\.\d+\nQuorate Version: /,
  )
})
