import { Recorder } from '@quorate/lab-recorder'
import { catalogue, protocolNamed } from '@quorate/protocols'
import { realSystems } from '@quorate/protocols/real-systems'
import { planOf } from '@quorate/simulator/experiments'
import { networkProfiles } from '@quorate/simulator/simulation'
import { bundleViewer } from './bundle-viewer.ts'
import type { MapEntry } from './src/map/map-entry.ts'
import { scenarioOf } from './src/scenario-address.ts'
import type { Catalogue } from './src/state/catalogue.ts'
import { homeScene } from './src/state/home-scene.ts'

/**
 * Prints the lab's data files at build time, keyed by name. They let the page list every protocol and show
 * its first scene before the simulator has loaded.
 */
const recorder = new Recorder(planOf(scenarioOf(homeScene)))
recorder.advance(Number.POSITIVE_INFINITY)

const listed: Catalogue = {
  protocols: catalogue.map((protocol) => ({
    name: protocol.name,
    title: protocol.title,
    summary: protocol.summary,
    shape: protocol.shape,
    tolerates: `${protocol.faults} (${protocol.resilience.note ?? protocol.resilience.bound})`,
    synchrony: protocol.synchronyNote
      ? `${protocol.synchrony} (${protocol.synchronyNote})`
      : protocol.synchrony,
    finality: protocol.finality,
    paper: `${protocol.paper.authors}, ${protocol.paper.title}, ${protocol.paper.year}`,
    attacks: protocol.attacks.map(({ name, what }) => ({ name, what })),
    plantedBugs: protocol.mutants.map(({ name, bug, breaks }) => ({
      name,
      bug,
      breaks,
    })),
  })),
  networks: networkProfiles.map(({ name, summary }) => ({ name, summary })),
}

const map: MapEntry[] = [
  ...catalogue.flatMap(({ name: protocol, title, summary: text, axes }) =>
    axes ? [{ title, axes, text, protocol }] : [],
  ),
  ...realSystems.flatMap(
    ({ name: title, nearest: protocol, axes: own, differences: text, source }) => {
      const axes = protocolNamed(protocol)?.axes
      return axes ? [{ title, axes: { ...axes, ...own }, text, protocol, source }] : []
    },
  ),
]

process.stdout.write(
  JSON.stringify({
    'home-recording.json': recorder.takeWindow(),
    'catalogue.json': listed,
    'map.json': map,
    'viewer.json': await bundleViewer(),
  }),
)
