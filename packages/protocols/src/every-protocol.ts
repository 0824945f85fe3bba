import type { DefinedProtocol } from '@quorate/protocol-api'
import { benOr } from './ben-or/ben-or.declaration.ts'
import { byzantineBenOr } from './ben-or/ben-or-byzantine.declaration.ts'
import { byzantineGenerals } from './byzantine-generals/byzantine-generals.declaration.ts'
import { signedGenerals } from './byzantine-generals/signed-generals.declaration.ts'
import { dls } from './dls/dls.declaration.ts'
import { failureDetector } from './failure-detector/failure-detector.declaration.ts'
import { perfectFailureDetector } from './failure-detector/perfect-failure-detector.declaration.ts'
import { gasper } from './gasper/gasper.declaration.ts'
import { hotstuff } from './hotstuff/hotstuff.declaration.ts'
import { lamportClocks } from './logical-clocks/lamport-clocks.declaration.ts'
import { vectorClocks } from './logical-clocks/vector-clocks.declaration.ts'
import { minimmit } from './minimmit/minimmit.declaration.ts'
import { multiPaxos } from './multi-paxos/multi-paxos.declaration.ts'
import { mysticeti } from './mysticeti/mysticeti.declaration.ts'
import { nakamoto } from './nakamoto/nakamoto.declaration.ts'
import { paxos } from './paxos/paxos.declaration.ts'
import { pbft } from './pbft/pbft.declaration.ts'
import { praos } from './praos/praos.declaration.ts'
import { raft } from './raft/raft.declaration.ts'
import { simplex } from './simplex/simplex.declaration.ts'
import { snowball } from './snow/snowball.declaration.ts'
import { snowman } from './snow/snowman.declaration.ts'
import { tendermint } from './tendermint/tendermint.declaration.ts'

/** All built-in protocols. A new one needs a line here, and a file `NAME.declaration.ts` by which the lab finds it. */
export const everyProtocol: DefinedProtocol[] = [
  lamportClocks,
  vectorClocks,
  perfectFailureDetector,
  failureDetector,
  paxos,
  multiPaxos,
  raft,
  benOr,
  byzantineBenOr,
  byzantineGenerals,
  signedGenerals,
  dls,
  pbft,
  tendermint,
  hotstuff,
  simplex,
  minimmit,
  mysticeti,
  nakamoto,
  gasper,
  praos,
  snowball,
  snowman,
]

/** A function that loads each protocol, by name. Outside the lab they are all loaded already. */
export const loaders: ReadonlyMap<string, () => Promise<DefinedProtocol>> = new Map(
  everyProtocol.map((protocol) => [protocol.name, () => Promise.resolve(protocol)]),
)
