import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { UsageError } from '@quorate/primitives/usage-error'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { parseCommandLine, parseConfigFile } from './config-file.ts'
import { checkNodeFlags } from './flags.ts'
import { nodeOptionsOf } from './node-options.ts'
import { resultText } from './result-text.ts'
import { Settings } from './settings.ts'

function optionsOf(commandLine: string, file = 'regtest=1') {
  const folder = temporaryFolder()
  writeFileSync(join(folder, 'bitcoin.conf'), file)
  writeFileSync(join(folder, 'more.conf'), 'uacomment=included')
  const settings = new Settings(
    parseCommandLine([`-datadir=${folder}`, ...commandLine.split(' ')].filter(Boolean)).flags,
  )
  checkNodeFlags(settings)
  return nodeOptionsOf(settings)
}

test('the command line beats the section, which beats the top of the file', () => {
  const file = [
    '\uFEFFregtest = 1 # a comment',
    'mocktime=1',
    'txindex=1',
    'uacomment=top',
    'includeconf=more.conf',
    '[main]',
    'proxy=127.0.0.1:9050',
    '[regtest]',
    'mocktime=2',
    'mocktime=3',
    'rpcport=7',
    'rpcwait=1',
  ].join('\r\n')
  expect(optionsOf('-rpcport=8 --rpcport=9 -notxindex -uacomment=first', file)).toMatchObject({
    port: 9,
    time: 2,
    features: { txindex: false },
    agentComments: ['first', 'top', 'included'],
  })
  expect(optionsOf('-nouacomment', file)).toMatchObject({ port: 7, agentComments: [] })
})

test.for([
  ['', { port: 18_443, peerPort: 18_444, zmq: [], features: { listen: true, rest: false } }],
  ['-connect=0', { connect: [], features: { listen: false } }],
  [
    '-connect=0 -bind=0.0.0.0:5 -bind=127.0.0.1:6=onion',
    { peerPort: 5, features: { listen: true } },
  ],
  ['-whitelist=noban,in,out@127.0.0.1', { features: { disconnectInvalidPeers: false } }],
  [
    '-whitelist=relay@127.0.0.1 -whitelist=10.0.0.1',
    { features: { disconnectInvalidPeers: true } },
  ],
  ['-rpcuser=a -rpcpassword=b=c', { user: 'a', password: 'b=c', cookieFile: false }],
  ['-testactivationheight=dersig@102', { activationHeights: { bip66: 102 } }],
  [
    '-zmqpubrawtx=unix:a -zmqpubrawtxhwm=0',
    { zmq: [{ topic: 'rawtx', address: 'unix:a', highWaterMark: 0 }] },
  ],
  ['-deprecatedrpc=warnings', { features: { warningLists: false } }],
  [
    '-acceptnonstdtxn -minrelaytxfee=0.00001 -limitancestorsize=10 -nodatacarrier',
    {
      policy: {
        acceptNonstandard: true,
        minRelayFeeRate: 1_000,
        maxAncestorVbytes: 10_000,
        maxDataCarrierBytes: 0,
      },
    },
  ],
  ['-nopersistmempool -prune -dbcache=4', { port: 18_443 }],
] as const)('the flags "%s" are honoured', ([flags, expected]) => {
  expect(optionsOf(flags)).toMatchObject(expected)
})

test.for([
  ['-noregtest', undefined, 'the network is main'],
  ['-maxmempool=4', undefined, '-maxmempool must be at least 5 MB'],
  ['-signet', undefined, 'the network is signet'],
  ['', 'chain=testnet4', 'the network is testnet4'],
  ['-proxy=127.0.0.1:9050', undefined, '-proxy is not supported'],
  ['-constructor', undefined, '-constructor is not supported'],
  ['-prune=550', undefined, '-prune=550 is not supported: it can only be 0 or 1'],
  ['-v2transport', undefined, '-v2transport=1 is not supported'],
  ['-rpcport=65536', undefined, 'from 0 to 65535'],
  ['-peerblockfilters', undefined, 'without -blockfilterindex'],
  ['-testactivationheight=taproot@1', undefined, 'must be NAME@HEIGHT'],
  ['-conf=missing.conf', undefined, 'missing.conf'],
  [
    '',
    'regtest=1\nrpcport=7',
    '-rpcport only applied on regtest network when in [regtest] section',
  ],
  ['', 'regtest=1\ntxindex', 'line 2: expected NAME=VALUE'],
  ['', 'rpcpassword=a#b', 'line 1: # in rpcpassword'],
] as const)('"%s" with the file %j is refused', ([flags, file, message]) => {
  expect(() => optionsOf(flags, file)).toThrow(message)
})

test('any file is parsed or refused', () => {
  const unit = fc.constantFrom('no', 'a', '=', '.', '[', ']', '#', '-', '\n', '\r', ' ', '0')
  fc.assert(
    fc.property(fc.string({ unit }), (text) => {
      try {
        return parseConfigFile('file', text).length <= text.split('\n').length
      } catch (error) {
        return error instanceof UsageError
      }
    }),
  )
})

test('a printed result has the same value, and its amounts keep their digits', () => {
  fc.assert(
    fc.property(fc.jsonValue(), fc.jsonValue(), (id, value) => {
      const printed = resultText(JSON.stringify({ id, result: [value], error: null }))
      expect(JSON.stringify(JSON.parse(printed))).toBe(JSON.stringify([value]))
    }),
  )
  expect(resultText('{"result":{"fee":0.00001000,"of":[]}}')).toBe(
    '{\n  "fee": 0.00001000,\n  "of": [\n  ]\n}\n',
  )
})
