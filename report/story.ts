export { STORY_KINDS, storyOf, storyOfFaults } from './model/story.js';
