import { expect, test } from 'vitest'
import { CommandReader } from './command-reader.ts'
import { configProblem } from './config-file.ts'
import { commandRefusal } from './refusals.ts'
import { RunningPersistence } from './running-persistence.ts'

test('a program may turn on an append-only file that is on, but not one that it has turned off', () => {
  const persistence = new RunningPersistence({ appendonly: 'yes' }, false)
  const turnOn = ['CONFIG', 'SET', 'appendonly', 'yes']
  expect(commandRefusal(turnOn, persistence.hasValue)).toBeUndefined()
  persistence.noteCommand(['config', 'set', 'appendonly', 'no'])
  expect(commandRefusal(turnOn, persistence.hasValue)).toContain('and leave it on')
})

test.each([
  ['bgsave', 'BGSAVE, but Redis may not fork'],
  ['BGREWRITEAOF', 'BGREWRITEAOF, but Redis may not fork'],
  ['config set maxmemory 1mb AppendOnly yes', 'CONFIG SET AppendOnly, but a running Redis'],
  ['config set auto-aof-rewrite-percentage 100', 'may not fork'],
  ['CONFIG SET port 1', 'CONFIG SET port, but Redis listens only'],
  ['slaveof n1 6380', 'SLAVEOF, but replication'],
  ['PSYNC ? -1', 'PSYNC, but replication'],
  ['cluster slots', 'CLUSTER SLOTS, but Redis Cluster'],
  ['sentinel masters', 'SENTINEL, but Redis Sentinel'],
  ['MODULE LOAD a.so', 'MODULE LOAD, but modules'],
])('the command %s is refused', (command, refusal) => {
  expect(commandRefusal(command.split(' '))).toContain(refusal)
})

test.each([
  'save',
  'GET save',
  'CONFIG GET save',
  'CONFIG SET save ',
  'replicaof no one',
  'MODULE LIST',
])('the command %s is allowed', (command) => {
  expect(commandRefusal(command.split(' '))).toBeUndefined()
})

test.each([
  [{ save: '60' }, 'give pairs of seconds and changes'],
  [{ 'cluster-enabled': 'yes' }, 'Redis Cluster'],
  [{ 'io-threads': 4 }, 'I/O threads'],
  [{ UnixSocket: 'socket' }, 'listens only'],
  [{ logfile: 'log' }, 'may use no files'],
  [{ 'hz 10\nport': 1 }, 'not the name of a directive'],
])('the config %j is refused', (config, problem) => {
  expect(configProblem({ port: 6379, config })).toContain(problem)
})

test('commands are found wherever their bytes are split, and not inside values', () => {
  const bytes = Buffer.from(
    `*3\r\n$3\r\nSET\r\n$0\r\n\r\n$8\r\n\r\nSAVE\r\n\r\n*0\r\n\r\nconfig set save ""\r\n*1\r\n$70\r\n${'x'.repeat(70)}\r\n`,
  )
  const commands = [['SET', '', '\r\nSAVE\r\n'], ['config', 'set', 'save', ''], ['x'.repeat(64)]]
  for (let at = 0; at < bytes.length; at++) {
    const reader = new CommandReader()
    const parts = [bytes.subarray(0, at), bytes.subarray(at)]
    expect(parts.flatMap((part) => reader.read(part))).toEqual(commands)
  }
})
