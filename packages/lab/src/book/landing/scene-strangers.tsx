// The figure's name is part of its address, which released pages link to.
export { Sandbox as SceneStrangers } from '../sandbox/sandbox.tsx'
