import type { DefinedProtocol } from '@quorate/protocol-api'
import { benOr } from './ben-or/ben-or.protocol.ts'
import { byzantineBenOr } from './ben-or/ben-or-byzantine.protocol.ts'
import { byzantineGenerals } from './byzantine-generals/byzantine-generals.protocol.ts'
import { signedGenerals } from './byzantine-generals/signed-generals.protocol.ts'
import { dls } from './dls/dls.protocol.ts'
import { failureDetector } from './failure-detector/failure-detector.protocol.ts'
import { perfectFailureDetector } from './failure-detector/perfect-failure-detector.protocol.ts'
import { gasper } from './gasper/gasper.protocol.ts'
import { hotstuff } from './hotstuff/hotstuff.protocol.ts'
import { lamportClocks } from './logical-clocks/lamport-clocks.protocol.ts'
import { vectorClocks } from './logical-clocks/vector-clocks.protocol.ts'
import { minimmit } from './minimmit/minimmit.protocol.ts'
import { multiPaxos } from './multi-paxos/multi-paxos.protocol.ts'
import { mysticeti } from './mysticeti/mysticeti.protocol.ts'
import { nakamoto } from './nakamoto/nakamoto.protocol.ts'
import { paxos } from './paxos/paxos.protocol.ts'
import { pbft } from './pbft/pbft.protocol.ts'
import { praos } from './praos/praos.protocol.ts'
import { raft } from './raft/raft.protocol.ts'
import { simplex } from './simplex/simplex.protocol.ts'
import { snowball } from './snow/snowball.protocol.ts'
import { snowman } from './snow/snowman.protocol.ts'
import { tendermint } from './tendermint/tendermint.protocol.ts'

/** All built-in protocols. A new one needs a line here, and a file `NAME.protocol.ts` by which the lab finds it. */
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
