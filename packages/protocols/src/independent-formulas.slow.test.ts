import { explore, worldOptions } from '@quorate/model-checker'
import type { AnyNodeClass, Protocol } from '@quorate/protocol-api'
import { Experiment, planOf } from '@quorate/simulator/experiments'
import { campaignScenario } from '@quorate/simulator/experiments/campaign'
import { describe, expect, test } from 'vitest'
import { dls } from './dls/dls.declaration.ts'
import { Dls } from './dls/dls.ts'
import { hotstuff } from './hotstuff/hotstuff.declaration.ts'
import { HotStuff } from './hotstuff/hotstuff.ts'
import { pbft } from './pbft/pbft.declaration.ts'
import { Pbft } from './pbft/pbft.ts'
import { tendermint } from './tendermint/tendermint.declaration.ts'
import { Tendermint } from './tendermint/tendermint.ts'

// A checker that used the protocol's own quorum or leader formula could not detect a bug in it.

class SmallerPbft extends Pbft {
  override get quorum(): number {
    return super.quorum - 1
  }
}

class SmallerTendermint extends Tendermint {
  override get quorum(): number {
    return super.quorum - 1
  }
}

class SmallerHotStuff extends HotStuff {
  override get quorum(): number {
    return super.quorum - 1
  }
}

class AlwaysFirstPbft extends Pbft {
  override primaryOf(): number {
    return 0
  }
}

class AlwaysFirstTendermint extends Tendermint {
  override proposer(): number {
    return 0
  }
}

class AlwaysFirstHotStuff extends HotStuff {
  override leaderOf(): number {
    return 0
  }
}

class SmallerDls extends Dls {
  override get listsNeeded(): number {
    return super.listsNeeded - 1
  }
}

const cases: readonly [Protocol, AnyNodeClass, string][] = [
  [pbft as Protocol, SmallerPbft, 'certificates have a quorum'],
  [tendermint as Protocol, SmallerTendermint, 'certificates have a quorum'],
  [hotstuff as Protocol, SmallerHotStuff, 'certificates have a quorum'],
  [dls as Protocol, SmallerDls, 'locks are proven'],
  [pbft as Protocol, AlwaysFirstPbft, 'leader rotation'],
  [tendermint as Protocol, AlwaysFirstTendermint, 'leader rotation'],
  [hotstuff as Protocol, AlwaysFirstHotStuff, 'leader rotation'],
]

describe('a quorum that is one too small, and a leader that never rotates, are detected', () => {
  test.each(cases.map(([protocol, node, property]) => ({ protocol, node, property })))(
    'by chaos: $protocol.title, $property',
    ({ protocol, node, property }) => {
      const broken: string[] = []
      for (let seed = 1; seed <= 10 && !broken.includes(property); seed += 1) {
        const plan = { ...planOf(campaignScenario(protocol.name, seed)), node }
        const { properties } = new Experiment(plan).complete().report(0)
        broken.push(...properties.filter(({ witness }) => witness).map(({ name }) => name))
      }
      expect(broken).toContain(property)
    },
  )

  test.each(cases.map(([protocol, node, property]) => ({ protocol, node, property })))(
    'in every interleaving: $protocol.title, $property',
    ({ protocol, node, property }) => {
      const broken = protocol.worlds?.slice(0, 3).map((world) => {
        const options = worldOptions(protocol, world, node)
        return explore({ ...options, bounds: { ...options.bounds, states: 30_000 } }).violation
      })
      expect(broken?.map((violation) => violation?.property)).toContain(property)
    },
  )
})
