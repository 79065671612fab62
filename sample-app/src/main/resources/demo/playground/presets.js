import { ELECTIONS } from './elections.js';
import presets from './presets.json' with { type: 'json' };
import { Scenario } from './scenario.js';

/** Each begins shortly before its first fault. With their seed, node 5 leads first in every election. */
export const PRESETS = presets.map(each => ({ ...each, scenario: new Scenario(each.plan.join('\n')) }));

/** Returns the preset that runs like this scenario, if there is one. */
export function presetOf(scenario) {
  return PRESETS.find(each => each.scenario.runsLike(scenario));
}

/** Returns what happens in a preset with the elections that are shown. */
export function captionOf(preset, elections) {
  const outcomes = [...new Set(elections)].map(each => `${ELECTIONS[each].title}: ${preset.outcomes[each]}`);
  return `${preset.watch}\n${outcomes.join(' ')}`;
}
