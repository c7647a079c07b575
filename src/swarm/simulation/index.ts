export { NO_FAULTS } from './faults.ts'
export { story } from './story.ts'
export { simulate, World, type WorldOptions } from './world.ts'
export { isOne, simulateSwarm } from './swarm.ts'
